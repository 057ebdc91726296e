package io.millrace.broker.log;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;

/** Persists what log recovery found missing, while the evidence still exists. */
public interface LossListener {

    LossListener NONE = _ -> {};

    /**
     * Called once per start, before the journals are deleted and the recovery points rewritten. An exception fails the
     * start and leaves both in place.
     *
     * @param lost see {@link LogStore#lostPartitions}
     */
    void recovered(Set<TopicPartition> lost);
}
