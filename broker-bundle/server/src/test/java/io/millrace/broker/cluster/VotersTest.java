package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VotersTest {

    /** Each digit is a node. */
    @ParameterizedTest
    @CsvSource({
        // voters, learners, registered, live, change
        "1,     '', 1,     1,     ''",
        "1,     2,  12,    12,    ''",
        "1,     23, 123,   13,    PROMOTE 3",
        "12,    3,  123,   12,    ''",
        "123,   '', 12,    12,    REMOVE 3",
        "123,   4,  123,   123,   REMOVE 4",
        "123,   '', 123,   12,    ''",
        "21,    '', 12,    12,    DEMOTE 2",
        "1234,  '', 1234,  134,   DEMOTE 2",
        "12345, 6,  123456, 1236, ''"
    })
    void theQuorumFollowsTheRegisteredNodes(
            String voters, String learners, String registered, String live, String change) {
        List<Member> members =
                Stream.concat(members(voters, true), members(learners, false)).toList();
        assertThat(Voters.next(members, node -> registered.contains("" + node), node -> live.contains("" + node))
                        .map(next -> next.action() + " " + next.member().node())
                        .orElse(""))
                .isEqualTo(change);
    }

    @Test
    void onlyTheQuorumLeaderReconcilesTheVoters(@TempDir Path directory) {
        Member self = new Member(1, new Uuid(0, 1), "host:1", false);
        ReplicatedMetadata images = new ReplicatedMetadata((_, _, _) -> {}, (_, _, _) -> {});
        try (Quorum quorum = Quorum.join(directory, self, images, (_, _) -> {})) {
            Voters.reconcile(quorum, () -> fail("metadata that may be behind was consulted"));
        }
    }

    private static Stream<Member> members(String nodes, boolean vote) {
        return nodes.chars().mapToObj(digit -> new Member(digit - '0', new Uuid(0, digit), "host:" + digit, vote));
    }
}
