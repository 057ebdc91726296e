package io.millrace.cli;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.SSLException;

/** The REST interface of a running platform. Every call blocks. {@link HttpURLConnection} because it loads in a tenth of the newer client's time. */
final class Rest {

    private static final int CONNECT_MILLIS = 3_000;
    private static final int ANSWER_MILLIS = 120_000;
    /** A large plugin is checked and then updated on one node after another. */
    private static final int UPLOAD_MILLIS = 1_800_000;

    /** An answer with an error status. */
    static final class Refusal extends IOException {

        private static final long serialVersionUID = 1L;

        private final int status;

        Refusal(int status, String message) {
            super(message);
            this.status = status;
        }

        int status() {
            return status;
        }
    }

    private final String url;
    private final RestCredentials login;

    /** @param url such as {@code http://127.0.0.1:8083}, or without its scheme */
    Rest(String url, RestCredentials login) {
        this.login = login;
        this.url = (url.contains("://") ? "" : "http://") + url.replaceAll("/$", "");
    }

    /** @return maps, lists, strings, numbers, booleans; a string also for an answer that is a text, and bytes for a binary one; null for an empty one */
    Object get(String path) throws IOException {
        return send("GET", path, null);
    }

    Object get(String path, int answerMillis) throws IOException {
        return send("GET", path, null, null, answerMillis);
    }

    /** @param file sent as it is; may be null */
    Object send(String method, String path, Path file) throws IOException {
        return send(method, path, file, null, file == null ? ANSWER_MILLIS : UPLOAD_MILLIS);
    }

    /** @param json what is sent as JSON */
    Object sendJson(String method, String path, Object json) throws IOException {
        return send(method, path, null, Json.line(json).getBytes(StandardCharsets.UTF_8), ANSWER_MILLIS);
    }

    Object sendBytes(String method, String path, byte[] bytes) throws IOException {
        return send(method, path, null, bytes, "application/octet-stream", ANSWER_MILLIS, null);
    }

    /** Receives the lines of a streamed response. */
    interface Lines {
        /**
         * @param hasMore whether more of the response has already arrived
         * @return whether to go on
         */
        boolean accept(String line, boolean hasMore) throws IOException;
    }

    /** @return whether the response was read to its end; otherwise the connection is closed */
    boolean postForLines(String path, Object json, Lines lines) throws IOException {
        return (Boolean) send("POST", path, null, Json.line(json).getBytes(StandardCharsets.UTF_8), "application/json", ANSWER_MILLIS, lines);
    }

    private static boolean read(HttpURLConnection connection, Lines lines) throws IOException {
        try {
            BufferedReader body = new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8));
            for (String line = body.readLine(); line != null; line = body.readLine()) {
                if (!lines.accept(line, body.ready())) {
                    connection.disconnect();
                    return false;
                }
            }
            return true;
        } catch (IOException broken) {
            connection.disconnect();
            throw new IOException("the response from the node broke off: " + broken.getMessage(), broken);
        }
    }

    private Object send(String method, String path, Path file, byte[] json, int answerMillis) throws IOException {
        return send(method, path, file, json, "application/json", answerMillis, null);
    }

    /** @param lines null to read the whole response at once */
    private Object send(String method, String path, Path file, byte[] bytes, String type, int answerMillis, Lines lines) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) URI.create(url + path).toURL().openConnection();
        login.apply(connection);
        connection.setConnectTimeout(CONNECT_MILLIS);
        connection.setReadTimeout(answerMillis);
        connection.setRequestMethod(method);
        try {
            if (file != null) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", "application/octet-stream");
                connection.setFixedLengthStreamingMode(Files.size(file));
                try (OutputStream body = connection.getOutputStream()) {
                    Files.copy(file, body);
                }
            } else if (bytes != null) {
                connection.setDoOutput(true);
                connection.setRequestProperty("Content-Type", type);
                connection.setFixedLengthStreamingMode(bytes.length);
                try (OutputStream body = connection.getOutputStream()) {
                    body.write(bytes);
                }
            } else if (!method.equals("GET") && !method.equals("DELETE")) {
                connection.setDoOutput(true);
                connection.setFixedLengthStreamingMode(0);
                connection.getOutputStream().close();
            }
            int status = connection.getResponseCode();
            if (status / 100 == 2 && lines != null) {
                return read(connection, lines);
            }
            if (status / 100 == 2) {
                try (InputStream body = connection.getInputStream()) {
                    byte[] answer = body.readAllBytes();
                    String answered = connection.getContentType();
                    if ("application/octet-stream".equals(answered)) {
                        return answer;
                    }
                    return answered != null && answered.startsWith("text/") ? new String(answer, StandardCharsets.UTF_8) : parse(answer);
                }
            }
            try (InputStream body = connection.getErrorStream()) {
                throw new Refusal(status, complaint(status, body == null ? new byte[0] : body.readAllBytes()));
            }
        } catch (java.net.HttpRetryException refused) {
            // What is sent as it is read cannot be sent again with a login.
            throw new IOException(url + " requires authentication or rejected the password; pass valid credentials with --user or MILLRACE_USER", refused);
        } catch (SSLException untrusted) {
            throw new IOException(url + " is not trusted: " + untrusted.getMessage() + "; pass the CA certificate (PEM) with --ca or MILLRACE_CA", untrusted);
        } catch (java.net.ConnectException | java.net.SocketTimeoutException silent) {
            throw new IOException("no response from " + url + ": " + silent.getMessage() + "; check that a Millrace node is running at this address", silent);
        } catch (IOException failure) {
            // The JDK has no exception type for this.
            if (!"Error writing request body to server".equals(failure.getMessage())) {
                throw failure;
            }
            throw new IOException(url + " closed the connection during the upload; check 'millrace status', your permissions,"
                    + " and the size limits plugin.max.bytes and http.body.max.bytes", failure);
        }
    }

    static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static String complaint(int status, byte[] body) {
        try {
            if (parse(body) instanceof Map<?, ?> error && error.get("message") != null) {
                return error.get("message").toString();
            }
        } catch (IOException _) {
            // Not from Millrace; shown as it is.
        }
        return "HTTP " + status + " " + new String(body, StandardCharsets.UTF_8).lines().findFirst().orElse("");
    }

    private static Object parse(byte[] body) throws IOException {
        try {
            return Json.read(new String(body, StandardCharsets.UTF_8));
        } catch (IOException broken) {
            throw new IOException("the response is " + broken.getMessage(), broken);
        }
    }
}
