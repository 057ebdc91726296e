package io.millrace.broker.group.modern;

import io.millrace.broker.coordinator.Journal;
import java.nio.ByteBuffer;

/** The classic groups of the same partition, to and from which consumer groups migrate while their members run. */
public interface ClassicGroups {

    /** Returns the value of the record that describes the group's current members; null if there is no such group. */
    byte[] export(String groupId);

    /** The group has become one of another type. Its tombstone is already in the journal. */
    void upgraded(String groupId);

    /**
     * The group has become a classic group. Its record is already in the journal.
     *
     * @param rebalance whether its assignment is out of date
     */
    void downgraded(String groupId, ByteBuffer value, boolean rebalance, Journal journal);
}
