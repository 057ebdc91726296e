package io.millrace.database.event;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.BitSet;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * What a capture puts where the server's log does not have a column's value, because it is large and was not changed. Each type has a form of it: the text, its
 * bytes (in JSON as base64 or hexadecimal digits), a list of the text, of its bytes as numbers or of a UUID made of it, and a map from the text to itself.
 */
public final class Unavailable {

    public static final String DEFAULT = "__debezium_unavailable_value";
    public static final String DEFAULT_BASE64 = Base64.getEncoder().encodeToString(DEFAULT.getBytes(StandardCharsets.UTF_8));

    /** For rows that are not change events, in which every value stands for itself. */
    public static final Unavailable NEVER = new Unavailable();

    /** Null for {@link #NEVER}. */
    private final byte[] bytes;
    private final String text;
    private final Set<String> texts;
    /** How long the texts are: most values need no other look. */
    private final BitSet lengths = new BitSet();

    /** @param placeholder as the capture's {@code unavailable.value.placeholder}: a text, or {@code hex:} and the digits of its bytes */
    public Unavailable(String placeholder) {
        bytes = placeholder.startsWith("hex:") ? HexFormat.of().parseHex(placeholder.substring(4)) : placeholder.getBytes(StandardCharsets.UTF_8);
        text = new String(bytes, StandardCharsets.UTF_8);
        texts = Set.copyOf(List.of(text, Base64.getEncoder().encodeToString(bytes), Base64.getUrlEncoder().encodeToString(bytes), HexFormat.of().formatHex(bytes),
                "{\"" + text + "\":\"" + text + "\"}", UUID.nameUUIDFromBytes(bytes).toString()));
        texts.forEach(form -> lengths.set(form.length()));
    }

    private Unavailable() {
        bytes = null;
        text = null;
        texts = Set.of();
    }

    public boolean is(Object value) {
        return bytes != null && switch (value) {
            case String given -> lengths.get(given.length()) && texts.contains(given);
            case Number _ -> false;
            case byte[] given -> Arrays.equals(given, bytes);
            case ByteBuffer given -> given.equals(ByteBuffer.wrap(bytes));
            case List<?> list when list.size() == 1 -> list.getFirst() != null && is(list.getFirst());
            case List<?> list when list.size() == bytes.length -> isNumbers(list);
            case Map<?, ?> map when map.size() == 1 -> text.equals(map.get(text));
            case null, default -> false;
        };
    }

    public boolean isAmong(Collection<Object> values) {
        for (Object value : values) {
            if (is(value)) {
                return true;
            }
        }
        return false;
    }

    private boolean isNumbers(List<?> list) {
        for (int i = 0; i < bytes.length; i++) {
            if (!(list.get(i) instanceof Number number) || number.longValue() != bytes[i]) {
                return false;
            }
        }
        return true;
    }
}
