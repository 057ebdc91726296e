package io.millrace.broker.quorum;

import java.util.Objects;
import org.apache.kafka.common.Uuid;

/**
 * A member of the quorum: a voter or a learner.
 *
 * @param node the node id
 * @param id the id of its copy of the log, like KRaft's directory id. A node that lost its disk returns with a new one,
 *     so it cannot vote twice in a term
 * @param address the {@code host:port} at which the other members reach it
 * @param isVoter whether it counts towards a majority; a learner only replicates the log
 */
public record Member(int node, Uuid id, String address, boolean isVoter) {

    public Member {
        Objects.requireNonNull(id);
        Objects.requireNonNull(address);
    }

    Member withVoter(boolean voter) {
        return new Member(node, id, address, voter);
    }

    Member withAddress(String newAddress) {
        return new Member(node, id, newAddress, isVoter);
    }
}
