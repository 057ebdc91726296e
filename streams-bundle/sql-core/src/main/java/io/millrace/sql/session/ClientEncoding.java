package io.millrace.sql.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Identifiers;
import java.nio.charset.Charset;
import java.util.Map;

/** PostgreSQL's names of the character sets that a client may use. */
final class ClientEncoding {

    private static final Map<String, String> CHARSETS = Map.of(
            "LATIN1", "ISO-8859-1",
            "LATIN2", "ISO-8859-2",
            "LATIN9", "ISO-8859-15",
            "WIN1250", "windows-1250",
            "WIN1251", "windows-1251",
            "WIN1252", "windows-1252");

    private ClientEncoding() {}

    /** Returns the usual name; null if the encoding is not supported. */
    static String name(String given) {
        String name = Identifiers.upperCase(given).replaceAll("[^A-Z0-9]", "").replace("WINDOWS", "WIN");
        return switch (name) {
            case "UTF8", "UNICODE", "SQLASCII" -> "UTF8";
            case "ISO88591" -> "LATIN1";
            default -> CHARSETS.containsKey(name) ? name : null;
        };
    }

    static Charset charset(String name) {
        return name.equals("UTF8") ? UTF_8 : Charset.forName(CHARSETS.get(name));
    }
}
