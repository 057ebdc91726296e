package io.millrace.broker.cluster;

import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.util.List;

/** Tells an operator what a quorum without a leader waits for, and the ways out. */
final class Majority {

    private Majority() {}

    static String awaitedBy(Quorum quorum) {
        List<String> voters = quorum.members().stream()
                .filter(Member::isVoter)
                .map(voter -> "node " + voter.node() + " at " + voter.address())
                .toList();
        String needed = quorum.isIncomplete()
                ? "its copy of the metadata may lack changes, so more than half of the nodes that vote must be there"
                        + " without counting it, or all of them"
                : "more than half of the nodes that vote must be there";
        return needed + " (" + String.join(", ", voters) + "). Start them, with --join if their addresses have changed;"
                + " if they are lost for good, stop the survivors and run 'millrace cluster recover'";
    }
}
