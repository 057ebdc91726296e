package io.millrace.sql.operator;

import io.millrace.sql.state.Bags;
import io.millrace.sql.state.Key;
import java.util.Arrays;

/** The net change of a row that a group remembers. A single integer, which is common, is encoded only once per batch. */
final class RememberedChange implements Comparable<RememberedChange> {
    final int slot;

    /** The row's only value, or else the hash code of its bytes. */
    final long integer;

    /** Null for an integer. */
    final Bags.Copies encoded;

    long weight;

    RememberedChange(int slot, long integer, Bags.Copies encoded, long weight) {
        this.slot = slot;
        this.integer = encoded == null ? integer : new Key(encoded.item()).hashCode();
        this.encoded = encoded;
        this.weight = weight;
    }

    @Override
    public int compareTo(RememberedChange other) {
        int order = slot != other.slot ? slot - other.slot : Long.compare(integer, other.integer);
        return order != 0 ? order : Arrays.compare(item(), other.item());
    }

    private byte[] item() {
        return encoded == null ? null : encoded.item();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RememberedChange change && compareTo(change) == 0;
    }

    @Override
    public int hashCode() {
        return Long.hashCode(integer) * 31 + slot;
    }
}
