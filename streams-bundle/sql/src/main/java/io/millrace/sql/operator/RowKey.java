package io.millrace.sql.operator;

import io.millrace.sql.type.Values;
import java.util.Arrays;
import java.util.Objects;

/**
 * The key of a group in a hash table, which saves encoding it for each row. Keys are equal if their values are not
 * distinct. They are comparable, so that a table stays fast if its input makes hash codes collide.
 */
final class RowKey implements Comparable<RowKey> {

    private final Object[] values;
    private final int hash;

    /** @param key is never modified */
    RowKey(Object[] key) {
        Object[] normalized = key;
        long mixed = 0;
        for (int i = 0; i < key.length; i++) {
            Object value = Values.normalize(key[i]);
            if (value != key[i]) {
                normalized = normalized == key ? key.clone() : normalized;
                normalized[i] = value;
            }
            mixed = (mixed + (value instanceof Long number ? number : Objects.hashCode(value))) * 0x9e3779b97f4a7c15L;
            mixed ^= mixed >>> Integer.SIZE;
        }
        this.values = normalized;
        this.hash = (int) mixed;
    }

    @Override
    public int compareTo(RowKey other) {
        return Arrays.compare(values, other.values, Values::compare);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RowKey key && isSame(values, key.values);
    }

    /** Whether the values of two keys are equal, and spelled alike. */
    static boolean isSame(Object[] values, Object[] others) {
        for (int i = 0; i < values.length; i++) {
            // Most values are integers or times, and this call is inlined.
            if (values[i] != others[i]
                    && (values[i] instanceof Long number
                            ? !number.equals(others[i])
                            : !Objects.equals(values[i], others[i]))) {
                return false;
            }
        }
        return true;
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
