package io.millrace.kernel.http;

import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;

/** The URL at which users reach the REST interface through a reverse proxy. Immutable. */
public final class PublicUrl {

    public static final String KEY = "http.public.url";
    /** There is no proxy. */
    public static final PublicUrl NONE = new PublicUrl("", "", "", "");

    private final String scheme;
    private final String host;
    /** As browsers write it: without the scheme's default port. */
    private final String authority;

    private final String prefix;

    private PublicUrl(String scheme, String host, String authority, String prefix) {
        this.scheme = scheme;
        this.host = host;
        this.authority = authority;
        this.prefix = prefix;
    }

    /**
     * @param setting empty for {@link #NONE}
     * @throws IOException if it is not an absolute HTTP URL without credentials, query and fragment
     */
    public static PublicUrl parse(String setting) throws IOException {
        if (setting.isBlank()) {
            return NONE;
        }
        URI url;
        try {
            url = new URI(setting.strip());
        } catch (URISyntaxException _) {
            throw malformed();
        }
        String scheme = String.valueOf(url.getScheme()).toLowerCase(Locale.ROOT);
        if (!scheme.matches("https?")
                || url.getHost() == null
                || url.getRawUserInfo() != null
                || url.getRawQuery() != null
                || url.getRawFragment() != null) {
            throw malformed();
        }
        String host = url.getHost().toLowerCase(Locale.ROOT);
        boolean isDefaultPort = url.getPort() < 0 || url.getPort() == (scheme.equals("https") ? 443 : 80);
        return new PublicUrl(
                scheme,
                host,
                isDefaultPort ? host : host + ":" + url.getPort(),
                url.getRawPath().replaceFirst("/+$", ""));
    }

    /** Omits the value, which may contain a password. */
    private static IOException malformed() {
        return new IOException(KEY + " must be one URL without credentials, query or fragment,"
                + " such as https://example.org/millrace");
    }

    public boolean isEncrypted() {
        return scheme.equals("https");
    }

    /** @param name without a port, which proxies often drop */
    boolean isHost(String name) {
        return this != NONE && host.equalsIgnoreCase(name);
    }

    boolean isOrigin(String origin) {
        return this != NONE && origin.equalsIgnoreCase(scheme + "://" + authority);
    }

    /** Returns the base URL for links, without a trailing slash. */
    String orElse(String direct) {
        return this == NONE ? direct : scheme + "://" + authority + prefix;
    }

    /** Whether the request is for the prefix without the final slash, which the page's relative links need. */
    boolean lacksSlash(URI target) {
        return !prefix.isEmpty() && prefix.equals(target.getRawPath());
    }

    /** The target without the path prefix, whether or not the proxy has removed it. */
    URI local(URI target) {
        String path = target.getRawPath();
        if (prefix.isEmpty() || path == null || !(path + "/").startsWith(prefix + "/")) {
            return target;
        }
        String rest = path.substring(prefix.length()).replaceFirst("^/*", "/");
        return URI.create(target.getRawQuery() == null ? rest : rest + "?" + target.getRawQuery());
    }
}
