package io.millrace.cli.source;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.net.URI;
import java.net.URLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** A file behind a URL, called as the last segment of its path, or as the server says. */
record UrlSource(String url, long largestBytes) implements PluginSource {

    private static final int CONNECT_MILLIS = 10_000;
    private static final int SILENCE_MILLIS = 30_000;
    private static final int MOST_REDIRECTS = 10;
    private static final Set<Integer> REDIRECTS = Set.of(301, 302, 303, 307, 308);
    private static final int TOLD_EACH_BYTES = 8 << 20;
    private static final Pattern NAMED = Pattern.compile("filename=\"?([^\";]+)\"?");

    @Override
    public Path fetch(Path work, Consumer<String> progress) throws IOException {
        URI uri;
        try {
            uri = URI.create(url);
            if (uri.getScheme().equalsIgnoreCase("file")) {
                return new LocalSource(Path.of(uri)).fetch(work, progress);
            }
        } catch (IllegalArgumentException e) {
            throw new IOException(url + " is not a URL: " + e.getMessage(), e);
        }
        progress.accept("fetching " + url);
        try {
            HttpURLConnection connection = answering(uri);
            if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException(url + " returned HTTP " + connection.getResponseCode() + " " + connection.getResponseMessage());
            }
            if (connection.getContentLengthLong() > largestBytes) {
                throw tooLarge();
            }
            Path target = work.resolve(fileName(connection));
            try (InputStream in = connection.getInputStream(); OutputStream out = Files.newOutputStream(target)) {
                copy(in, out, connection.getContentLengthLong(), progress);
            }
            return target;
        } catch (java.net.SocketTimeoutException | java.net.UnknownHostException | java.net.ConnectException e) {
            throw new IOException(url + " cannot be fetched: " + e.getClass().getSimpleName() + " " + e.getMessage(), e);
        }
    }

    /** Follows redirects itself: the JDK does not from http to https, which is where most lead. */
    private HttpURLConnection answering(URI first) throws IOException {
        URI uri = first;
        for (int i = 0; i <= MOST_REDIRECTS; i++) {
            HttpURLConnection connection = (HttpURLConnection) uri.toURL().openConnection();
            connection.setConnectTimeout(CONNECT_MILLIS);
            connection.setReadTimeout(SILENCE_MILLIS);
            connection.setInstanceFollowRedirects(false);
            String location = REDIRECTS.contains(status(connection, uri)) ? connection.getHeaderField("Location") : null;
            if (location == null) {
                return connection;
            }
            URI next = target(uri, location);
            if (uri.getScheme().equalsIgnoreCase("https") && !next.getScheme().equalsIgnoreCase("https")) {
                throw new IOException(url + " redirects from https to " + next + ", where the file could be modified in transit; if you accept that, download it manually");
            }
            connection.disconnect();
            uri = next;
        }
        throw new IOException(url + " redirects more than " + MOST_REDIRECTS + " times");
    }

    private int status(HttpURLConnection connection, URI uri) throws IOException {
        try {
            return connection.getResponseCode();
        } catch (SSLException | SocketException e) {
            if (!uri.getScheme().equalsIgnoreCase("https")) {
                throw e;
            }
            // A server that breaks off the handshake is seen as either.
            throw new IOException(url + " cannot be fetched: cannot establish a TLS connection to " + uri + ": " + e.getMessage(), e);
        }
    }

    private URI target(URI from, String location) throws IOException {
        try {
            URI next = from.resolve(location.strip().replace(" ", "%20"));
            if (next.getHost() != null && next.getScheme().matches("(?i)https?")) {
                return next;
            }
        } catch (IllegalArgumentException _) {
            // Told below.
        }
        throw new IOException(url + " redirects to " + location + ", which is not an http or https URL");
    }

    private void copy(InputStream in, OutputStream out, long announced, Consumer<String> progress) throws IOException {
        byte[] buffer = new byte[64 * 1024];
        long count = 0;
        long told = 0;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            count += read;
            if (count > largestBytes) {
                throw tooLarge();
            }
            out.write(buffer, 0, read);
            if (count - told >= TOLD_EACH_BYTES) {
                told = count;
                progress.accept("fetched " + (count >> 20) + (announced > 0 ? " of " + (announced >> 20) : "") + " MB");
            }
        }
        if (announced >= 0 && count < announced) {
            throw new IOException(url + " ended after " + count + " of " + announced + " bytes; try again");
        }
    }

    private IOException tooLarge() {
        return new IOException(url + " is larger than " + largestBytes + " bytes; raise --max-bytes (and the node's plugin.max.bytes) to allow it");
    }

    private static String fileName(URLConnection connection) {
        String disposition = connection.getHeaderField("Content-Disposition");
        Matcher named = NAMED.matcher(disposition == null ? "" : disposition);
        // After redirects, which may lead to a storage service with a name of its own.
        String path = named.find() ? named.group(1) : connection.getURL().getPath();
        String last = URLDecoder.decode(path.substring(path.lastIndexOf('/') + 1), StandardCharsets.UTF_8).replaceAll("[^A-Za-z0-9_.+-]", "_");
        return last.isEmpty() || last.startsWith(".") ? "plugin" : last;
    }
}
