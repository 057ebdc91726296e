package io.millrace.sql.type;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * SQL's equality and order. Java's {@code equals} is stricter: it tells 1.0 from 1.00 and 0 from -0, which are equal in
 * SQL but are shown differently.
 */
public final class Values {

    /** The most characters, bytes or elements that a function may return in one value. */
    public static final int MAX_LENGTH = 16 << 20;

    private Values() {}

    /** Compares two values of one type. NULL equals NULL and sorts last; NaN equals NaN and is the largest number. */
    public static int compare(Object left, Object right) {
        if (left instanceof Long a && right instanceof Long b) {
            return Long.compare(a, b);
        }
        if (left == null || right == null) {
            return Boolean.compare(left == null, right == null);
        }
        return switch (left) {
            case String a -> compareText(a, (String) right);
            case BigDecimal a -> a.compareTo((BigDecimal) right);
            case Double a -> Double.compare(a + 0.0, (Double) right + 0.0);
            case Float a -> Float.compare(a + 0.0f, (Float) right + 0.0f);
            case Boolean a -> a.compareTo((Boolean) right);
            case Interval a -> a.compareTo((Interval) right);
            case Bytes a -> a.compareTo((Bytes) right);
            case Jsonb a -> a.compareTo((Jsonb) right);
            case UUID a -> compareUuids(a, (UUID) right);
            case NamedOid a -> Long.compare(a.oid(), ((NamedOid) right).oid());
            case List<?> a -> compareLists(a, (List<?>) right);
            default ->
                throw new IllegalArgumentException("cannot compare " + left.getClass() + " with " + right.getClass());
        };
    }

    /** Compares by code point, as the C collation does in UTF-8. */
    public static int compareText(String left, String right) {
        int common = Math.min(left.length(), right.length());
        for (int i = 0; i < common; i++) {
            if (left.charAt(i) != right.charAt(i)) {
                return Integer.compare(left.codePointAt(i), right.codePointAt(i));
            }
        }
        return Integer.compare(left.length(), right.length());
    }

    private static int compareUuids(UUID left, UUID right) {
        int order = Long.compareUnsigned(left.getMostSignificantBits(), right.getMostSignificantBits());
        return order != 0
                ? order
                : Long.compareUnsigned(left.getLeastSignificantBits(), right.getLeastSignificantBits());
    }

    private static int compareLists(List<?> left, List<?> right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            int order = compare(left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        return Integer.compare(left.size(), right.size());
    }

    /** Returns a value of the same type, such that the results are {@code equals} exactly if the values are not distinct. */
    public static Object normalize(Object value) {
        if (value instanceof Long || value instanceof String) {
            return value;
        }
        return switch (value) {
            case BigDecimal number -> Numbers.trimScale(number);
            case Double number -> (Object) (number + 0.0);
            case Float number -> (Object) (number + 0.0f);
            case Interval interval -> interval.normalize();
            case Jsonb json -> json.normalize();
            case List<?> list -> key(list.toArray());
            case null, default -> value;
        };
    }

    /** Returns a key for hash tables, in which rows are equal if they are not distinct. */
    public static List<Object> key(Object[] row) {
        Object[] key = new Object[row.length];
        for (int i = 0; i < row.length; i++) {
            key[i] = normalize(row[i]);
        }
        return Arrays.asList(key);
    }

    /** Estimates the bytes of heap that a value or a row occupies. */
    public static long size(Object value) {
        if (value instanceof Long) {
            return 24;
        }
        return switch (value) {
            case null -> 0;
            case String text -> 48 + 2L * text.length();
            case Object[] row -> 16 + sizeOfAll(Arrays.asList(row));
            case BigDecimal number -> 40 + (number.precision() > 18 ? 64 + number.precision() / 2 : 0);
            case Bytes bytes -> 40L + bytes.value().length;
            case Jsonb json -> 16 + size(json.root());
            case List<?> list -> 40 + sizeOfAll(list);
            case Map<?, ?> map -> 48 + 40L * map.size() + sizeOfAll(map.keySet()) + sizeOfAll(map.values());
            default -> 32;
        };
    }

    private static long sizeOfAll(Collection<?> values) {
        long size = 0;
        for (Object value : values) {
            size += 4 + size(value);
        }
        return size;
    }

    /** Estimates the length that {@link #checkLength} limits. */
    public static int length(Object value) {
        if (value instanceof String text) {
            return text.length();
        }
        if (value instanceof Bytes bytes) {
            return bytes.value().length;
        }
        if (value instanceof Jsonb || value instanceof Collection) {
            return (int) Math.min(MAX_LENGTH, size(value) / 8);
        }
        return 0;
    }

    /** Fails if a value of this length would be too large. */
    public static void checkLength(long length) {
        if (length > MAX_LENGTH) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                    "a value or a row would exceed the limit of " + (MAX_LENGTH >> 20) + " MiB");
        }
    }
}
