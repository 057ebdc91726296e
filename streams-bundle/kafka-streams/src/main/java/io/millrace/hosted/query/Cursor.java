package io.millrace.hosted.query;

import io.millrace.api.http.HttpError;
import java.util.HexFormat;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.Bytes;

/** The position of an entry in a store, as text that sorts by serialized key, window and partition. Pure. */
final class Cursor {

    private static final HexFormat HEX = HexFormat.of();
    private static final Pattern FORMAT = Pattern.compile("(?:[0-9a-f]{2})*+-(?:[0-9a-f]{8}|[0-9a-f]{48})");

    private Cursor() {}

    static String of(Bytes key, int partition) {
        return HEX.formatHex(key.get()) + "-" + HEX.toHexDigits(partition);
    }

    /** @param duplicate the number of earlier entries with the same key and window */
    static String of(Bytes key, long start, long end, int partition, int duplicate) {
        return HEX.formatHex(key.get()) + "-" + HEX.toHexDigits(start) + HEX.toHexDigits(end)
                + HEX.toHexDigits(partition) + HEX.toHexDigits(duplicate);
    }

    /** @throws HttpError if the text is not a cursor */
    static Bytes key(String cursor) {
        if (!FORMAT.matcher(cursor).matches()) {
            throw new HttpError(400, "after is \"" + cursor + "\"; it must be the field next of the previous page");
        }
        return Bytes.wrap(HEX.parseHex(cursor, 0, cursor.indexOf('-')));
    }
}
