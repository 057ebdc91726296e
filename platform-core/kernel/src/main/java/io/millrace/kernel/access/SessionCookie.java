package io.millrace.kernel.access;

import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The browser's session cookie. Scripts cannot read it (HttpOnly), and cross-site requests omit it (SameSite).
 *
 * @param name      unique per node, because browsers share cookies among all ports of a host
 * @param encrypted whether the browser may send it over TLS only
 */
record SessionCookie(String name, boolean encrypted) {

    Optional<String> read(Map<String, String> headers) {
        return Stream.of(headers.getOrDefault("cookie", "").split("[;,]"))
                .map(String::strip)
                .filter(pair -> pair.startsWith(name + "="))
                .map(pair -> pair.substring(name.length() + 1))
                .findFirst();
    }

    Map<String, String> set(String secret) {
        return Map.of(
                "Set-Cookie",
                name + "=" + secret + "; Path=/; HttpOnly; SameSite=Strict" + (encrypted ? "; Secure" : ""),
                "Cache-Control",
                "no-store");
    }

    Map<String, String> clear() {
        return Map.of(
                "Set-Cookie",
                name + "=; Path=/; Max-Age=0; HttpOnly; SameSite=Strict" + (encrypted ? "; Secure" : ""),
                "Cache-Control",
                "no-store");
    }
}
