package io.millrace.broker.control;

import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * A leader's request to shrink or expand the ISR (Kafka's AlterPartition). It takes effect only if the partition state
 * is still the one that the leader saw.
 *
 * @param leaderBrokerEpoch the broker epoch of the leader
 * @param isr the proposed ISR, with the broker epoch under which each member replicated (KIP-903)
 */
public record IsrChangeRequest(
        Uuid topic,
        int index,
        int leader,
        long leaderBrokerEpoch,
        int leaderEpoch,
        int partitionEpoch,
        Map<Integer, Long> isr) {

    public IsrChangeRequest {
        isr = Map.copyOf(isr);
    }
}
