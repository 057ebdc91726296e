package io.millrace.broker.control;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A leader asks for another ISR (Kafka's AlterPartition). It takes effect only if the partition is still as the leader knew it.
 *
 * @param leaderNodeEpoch of the leader's registration
 * @param isr             the members wished for, each with the epoch of the registration that it fetched with (KIP-903)
 */
public record IsrWish(Uuid topic, int index, int leader, long leaderNodeEpoch, int leaderEpoch, int partitionEpoch, Map<Integer, Long> isr) {

    public IsrWish {
        isr = Map.copyOf(isr);
    }
}
