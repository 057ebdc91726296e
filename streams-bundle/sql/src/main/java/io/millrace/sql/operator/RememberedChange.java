package io.millrace.sql.operator;

import io.millrace.sql.state.Bags;
import io.millrace.sql.state.Key;
import java.util.Arrays;

/** The net change of a row that a group remembers. A single integer, which is common, is encoded only once per batch. */
final class RememberedChange implements Comparable<RememberedChange> {

    final AggregateOperator.Group group;

    final int slot;

    /** The row's only value, or else the hash code of its bytes. */
    final long integer;

    /** Null for an integer. */
    final Bags.Copies encoded;

    long weight;

    RememberedChange(AggregateOperator.Group group, int slot, long integer, Bags.Copies encoded) {
        this.group = group;
        this.slot = slot;
        this.integer = encoded == null ? integer : new Key(encoded.item()).hashCode();
        this.encoded = encoded;
    }

    @Override
    public int compareTo(RememberedChange other) {
        if (group != other.group) {
            return Arrays.compareUnsigned(group.encodedKey, other.group.encodedKey);
        }
        int order = slot != other.slot ? slot - other.slot : Long.compare(integer, other.integer);
        return order != 0 ? order : Arrays.compare(item(), other.item());
    }

    private byte[] item() {
        return encoded == null ? null : encoded.item();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RememberedChange change
                && group == change.group
                && slot == change.slot
                && integer == change.integer
                && Arrays.equals(item(), change.item());
    }

    @Override
    public int hashCode() {
        return Long.hashCode(integer) * 31 + slot + System.identityHashCode(group);
    }
}
