package io.millrace.broker.cluster;

import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.util.List;

/** Explains to an operator what a leaderless quorum is waiting for, and how to fix it. */
final class QuorumDiagnosis {

    private QuorumDiagnosis() {}

    static String describe(Quorum quorum) {
        List<String> voters = quorum.members().stream()
                .filter(Member::isVoter)
                .map(voter -> "node " + voter.node() + " at " + voter.address())
                .toList();
        String needed = quorum.isIncomplete()
                ? "its copy of the metadata may lack changes, so a majority of the voters must be running"
                        + " without counting this node, or all voters"
                : "a majority of the voters must be running";
        return needed + " (" + String.join(", ", voters) + "). Start them, with --join if their addresses have changed;"
                + " if they are permanently lost, stop the survivors and run 'millrace cluster recover'";
    }
}
