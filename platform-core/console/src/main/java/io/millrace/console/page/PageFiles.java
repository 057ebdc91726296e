package io.millrace.console.page;

import static io.millrace.api.http.Permission.AUTHENTICATED;
import static io.millrace.api.http.Permission.NONE;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.osgi.framework.Bundle;

/** Serves the console's static files, uncached. Their CSP allows only same-origin resources and forbids framing. */
public final class PageFiles implements HttpResource {

    /** The files are the same for all users, and include the login page. */
    public static final RouteTable<PageFiles> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /", AUTHENTICATED, (self, call, _) -> self.file(call))
            // Redirects are relative, for proxies with a path prefix. /console and /console/ look the same here but
            // need different targets, so both first lead to /console/console/.
            .on("GET /console", NONE, (_, _, _) -> redirect("console/"))
            .on("GET /console/console", NONE, (_, _, _) -> redirect("../../"))
            .on("GET /console/**", NONE, (self, call, _) -> self.file(call)));

    private static final String DIRECTORY = "page/";
    private static final Map<String, String> TYPES = Map.of(
            "html",
            "text/html; charset=utf-8",
            "js",
            "text/javascript; charset=utf-8",
            "css",
            "text/css; charset=utf-8",
            "svg",
            "image/svg+xml");
    private static final Map<String, String> HEADERS = Map.of(
            "Content-Security-Policy",
            "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; "
                    + "base-uri 'none'; form-action 'none'; frame-ancestors 'none'",
            "X-Content-Type-Options",
            "nosniff",
            "X-Frame-Options",
            "DENY",
            "Referrer-Policy",
            "no-referrer",
            "Cross-Origin-Opener-Policy",
            "same-origin",
            "Cross-Origin-Resource-Policy",
            "same-origin",
            "Cache-Control",
            "no-cache",
            "Vary",
            "Accept, Accept-Encoding");

    private final Bundle bundle;

    public PageFiles(Bundle bundle) {
        this.bundle = bundle;
    }

    @Override
    public Set<String> paths() {
        return Set.of("console");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private static HttpAnswer redirect(String location) {
        return new HttpAnswer(308, Map.of("Location", location), new byte[0]);
    }

    private HttpAnswer file(HttpCall call) throws IOException {
        List<String> path = call.path();
        String name = path.isEmpty() ? "index.html" : String.join("/", path.subList(1, path.size()));
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        URL file = type == null || path.contains("..") ? null : bundle.getEntry(DIRECTORY + name);
        if (file == null) {
            throw new HttpError(404, "no resource at /" + String.join("/", path));
        }
        if (!call.method().equals("GET")) {
            throw new HttpError(
                    405, "method " + call.method() + " is not allowed at /" + String.join("/", path) + "; use GET");
        }
        byte[] content;
        try (InputStream in = file.openStream()) {
            content = in.readAllBytes();
        }
        Map<String, String> headers = new HashMap<>(HEADERS);
        headers.put("Content-Type", type);
        CRC32 checksum = new CRC32();
        checksum.update(content);
        String tag = "W/\"" + Long.toHexString(checksum.getValue()) + "-" + content.length + "\"";
        headers.put("ETag", tag);
        if (tag.equals(call.headers().get("if-none-match"))) {
            return new HttpAnswer(304, headers, new byte[0]);
        }
        if (call.headers().getOrDefault("accept-encoding", "").contains("gzip")) {
            headers.put("Content-Encoding", "gzip");
            content = gzip(content);
        }
        return new HttpAnswer(200, headers, content);
    }

    private static byte[] gzip(byte[] content) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream(content.length / 2);
        try (GZIPOutputStream out = new GZIPOutputStream(compressed)) {
            out.write(content);
        }
        return compressed.toByteArray();
    }
}
