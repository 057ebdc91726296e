package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeMode;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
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
        assertThat(Voters.next(members, image(registered, live, ""), Set.of())
                        .map(next -> next.action() + " " + next.member().node())
                        .orElse(""))
                .isEqualTo(change);
    }

    @ParameterizedTest
    @CsvSource({
        // racks by node, voters, dead, being decommissioned, all changes
        "aabc,   123,   '', '', PROMOTE 4; DEMOTE 2",
        "abca,   123,   '', '', ''",
        "aaabc,  12345, '', '', DEMOTE 3; DEMOTE 2",
        "aaabbc, 12345, '', '', PROMOTE 6; DEMOTE 3",
        "----,   123,   2,  '', PROMOTE 4; DEMOTE 2",
        "---,    123,   2,  '', ''",
        "----,   123,   '', 1,  PROMOTE 4; DEMOTE 1",
        "-----,  12345, 2,  3,  DEMOTE 2; DEMOTE 3",
        "--,     1,     '', 1,  PROMOTE 2; DEMOTE 1"
    })
    void votesSpreadOverRacksAndLeaveDeadAndDecommissionedNodes(
            String racks, String voters, String dead, String leaving, String expected) {
        String all = "123456".substring(0, racks.length());
        ClusterImage image = image(all, all.replace(dead, ""), racks)
                .with(ids(leaving).stream()
                        .map(NodeMode.DECOMMISSIONING::record)
                        .toList());
        List<Member> members = new ArrayList<>(members(all, false)
                .map(member -> withVote(member, ids(voters).contains(member.node())))
                .toList());
        List<String> changes = new ArrayList<>();
        for (int step = 0; step < 5; step++) {
            Voters.next(members, image, ids(dead)).ifPresent(change -> {
                changes.add(change.action() + " " + change.member().node());
                members.set(
                        change.member().node() - 1,
                        withVote(change.member(), change.action() == Voters.Action.PROMOTE));
            });
        }
        assertThat(String.join("; ", changes)).isEqualTo(expected);
    }

    private static Member withVote(Member member, boolean vote) {
        return new Member(member.node(), member.id(), member.address(), vote);
    }

    private static Set<Integer> ids(String digits) {
        return digits.chars().mapToObj(digit -> digit - '0').collect(Collectors.toSet());
    }

    private static ClusterImage image(String registered, String live, String racks) {
        ClusterImage image = ClusterImage.EMPTY;
        for (int id : ids(registered)) {
            String rack = racks.isEmpty() || racks.charAt(id - 1) == '-' ? null : racks.substring(id - 1, id);
            image = image.with(List.of(
                    new MetadataRecord.NodeRegistered(id, id, new Uuid(1, id), List.of(), rack, List.of(), Map.of()),
                    new MetadataRecord.NodeFenced(id, !ids(live).contains(id))));
        }
        return image;
    }

    @Test
    void onlyTheQuorumLeaderReconcilesTheVoters(@TempDir Path directory) {
        Member self = new Member(1, new Uuid(0, 1), "host:1", false);
        ReplicatedMetadata images = new ReplicatedMetadata((_, _, _) -> {}, (_, _, _) -> {});
        try (Quorum quorum = Quorum.join(directory, self, images, (_, _) -> {})) {
            Voters.reconcile(quorum, () -> fail("metadata that may be behind was consulted"), Set.of());
        }
    }

    private static Stream<Member> members(String nodes, boolean vote) {
        return nodes.chars().mapToObj(digit -> new Member(digit - '0', new Uuid(0, digit), "host:" + digit, vote));
    }
}
