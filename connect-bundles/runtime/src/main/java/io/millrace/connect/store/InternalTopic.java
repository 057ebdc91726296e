package io.millrace.connect.store;

import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * A compacted topic in which the runtime stores state.
 *
 * @param partitions the partition count at creation; an existing topic may have another
 * @param replicas   the replication factor at creation; -1 for the cluster's default
 * @param setting    the setting that names the topic; empty for the built-in broker's topics, which only Millrace uses
 */
public record InternalTopic(String name, int partitions, short replicas, String setting) {

    static InternalTopic builtIn(String name) {
        return new InternalTopic(name, 1, (short) -1, "");
    }

    /** @param value null for a tombstone */
    ProducerRecord<byte[], byte[]> record(byte[] key, byte[] value) {
        return new ProducerRecord<>(name, isExternal() ? null : 0, key, value);
    }

    /** Whether the topic is on an external cluster, where others may have created it or use it for something else. */
    public boolean isExternal() {
        return !setting.isEmpty();
    }

    @Override
    public String toString() {
        return isExternal() ? "topic " + name + " (" + setting + ")" : "internal topic " + name;
    }
}
