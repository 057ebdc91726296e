package io.millrace.broker.quorum;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A process that has the log.
 *
 * @param node    its number in the cluster
 * @param id      of its copy of the log: a node that lost its disk comes back with another one, so that it cannot vote twice
 * @param address {@code host:port} where the others reach it
 * @param votes   whether a majority is counted with it; else it is a learner, which only follows
 */
public record Member(int node, Uuid id, String address, boolean votes) {

    public Member {
        Objects.requireNonNull(id);
        Objects.requireNonNull(address);
    }

    Member voting(boolean now) {
        return new Member(node, id, address, now);
    }

    Member at(String now) {
        return new Member(node, id, now, votes);
    }
}
