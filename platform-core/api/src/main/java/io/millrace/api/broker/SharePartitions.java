package io.millrace.api.broker;

import java.util.List;

/** The partitions that share groups use on this node. A service of the built-in broker. Thread-safe; does not block. */
public interface SharePartitions {

    /**
     * Nodes exchange it as JSON, so the names of its components are fixed.
     *
     * @param locked the records that members hold
     * @param waiting the records that wait for their delivery time or for the end of a back-off
     * @param pendingDead the records that are not in the dead-letter topic yet
     * @param problems each in the form "cause; fix", or a cause alone
     * @param heldUp whether a problem keeps new records from being delivered
     */
    record Partition(
            String group,
            String topic,
            int partition,
            long locked,
            long waiting,
            long pendingDead,
            List<String> problems,
            boolean heldUp) {}

    /** Returns those that this node leads, until a minute after their last member has left. */
    List<Partition> list();
}
