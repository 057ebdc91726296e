package io.millrace.jdbc.source;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** The value of a binary key as an offset stores it. */
final class BinaryPosition {

    private static final String PREFIX = "\\x";

    private BinaryPosition() {}

    static String of(byte[] bytes) {
        return bytes == null ? null : PREFIX + HexFormat.of().formatHex(bytes);
    }

    /**
     * Earlier releases stored the bytes decoded as UTF-8. The prefix before the first undecodable byte is not greater
     * than the key, so rows may repeat but none is skipped.
     */
    static byte[] bytes(String position) {
        if (position.matches("\\\\x([0-9a-f]{2})*+")) {
            return HexFormat.of().parseHex(position, PREFIX.length(), position.length());
        }
        int lost = position.indexOf('\uFFFD');
        return (lost < 0 ? position : position.substring(0, lost)).getBytes(StandardCharsets.UTF_8);
    }
}
