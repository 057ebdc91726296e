package io.millrace.kernel.http;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The response to an unencrypted request on the HTTPS port: a redirect for a browser, an error for a program. */
final class PlainHttpReply {

    /** These two patterns match only characters that are safe in a header. */
    private static final Pattern GET = Pattern.compile("GET (/[!-~]{0,2000}) HTTP/1");

    private static final Pattern HOST = Pattern.compile("(?im)^host: *([\\w.:\\[\\]-]{1,260})$");
    private static final Pattern BROWSER = Pattern.compile("(?im)^accept:.*text/html");
    private static final String BODY =
            "{\"error_code\":400,\"message\":" + "\"this port is encrypted; use https:// instead of http://\"}";

    private PlainHttpReply() {}

    /** A TLS connection begins with a record type, and never with the capital letter of an HTTP method. */
    static boolean isPlain(byte first) {
        return first >= 'A' && first <= 'Z';
    }

    /** @param request the part of the request that has arrived */
    static byte[] to(String request) {
        Matcher get = GET.matcher(request);
        Matcher host = HOST.matcher(request);
        // A program gets no redirect, which would let it keep sending its password unencrypted.
        String response =
                get.lookingAt() && host.find() && BROWSER.matcher(request).find()
                        ? "HTTP/1.1 307 Temporary Redirect\r\nLocation: https://" + host.group(1) + get.group(1)
                                + "\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                        : "HTTP/1.1 400 Bad Request\r\n"
                                + "Content-Type: application/json\r\n"
                                + "Connection: close\r\n"
                                + "Content-Length: "
                                + BODY.length() + "\r\n\r\n" + BODY;
        return response.getBytes(StandardCharsets.US_ASCII);
    }
}
