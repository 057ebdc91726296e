package io.millrace.kernel.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kernel.backup.ScheduleState.Member;
import io.millrace.kernel.backup.ScheduleState.Outcome;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ScheduleStateTest {

    private static final Member USUAL = member("30d", "");
    private static final Outcome DONE = new Outcome(1, "id", 60_000, 100_000, 7, "");

    private static Member member(String keep, String problem) {
        return new Member(1, 5_000, Map.of("backup.url", "s3://bucket", "backup.keep", keep), problem);
    }

    private static ScheduleState state(Map<Integer, Member> members, Set<Integer> live, Outcome outcome) {
        return new ScheduleState(new TreeMap<>(members), new TreeSet<>(live), outcome, Instant.EPOCH);
    }

    private static List<String> findings(ScheduleState state, int second) {
        return state.findings(Instant.ofEpochSecond(second)).stream()
                .map(finding -> finding.state() + " " + finding.name() + ": " + finding.detail())
                .toList();
    }

    @Test
    void aBackupIsOverdueAfterTwoIntervalsAndThirtySeconds() {
        ScheduleState state = state(Map.of(1, USUAL), Set.of(1), DONE);
        assertThat(findings(state, 140))
                .containsExactly(
                        "OK schedule: the last generation (1970-01-01T00:01:00Z) was current 40 s ago; 7 kept");
        assertThat(findings(state, 141))
                .singleElement()
                .asString()
                .startsWith("DEGRADED schedule: the backup is overdue");
        assertThat(findings(state(Map.of(1, USUAL), Set.of(1), Outcome.NONE), 41))
                .singleElement()
                .asString()
                .contains("overdue: there is no generation yet");
    }

    @Test
    void aFailureIsReportedAtOnce() {
        assertThat(findings(state(Map.of(1, USUAL), Set.of(1), DONE.with(100_000, "no space")), 100))
                .singleElement()
                .asString()
                .startsWith("DEGRADED schedule: the last backup failed: no space");
    }

    @Test
    void everyLiveNodeThatDiffersOrCannotTakeOverIsNamed() {
        Map<Integer, Member> members =
                Map.of(1, USUAL, 2, member("1d", ""), 4, member("30d", "wrong key"), 5, member("2d", "offline"));
        assertThat(findings(state(members, Set.of(1, 2, 3, 4), DONE), 100))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("OK"),
                        second -> assertThat(second).contains("backup.keep: it is 30d on node 1 and 1d on node 2"),
                        third -> assertThat(third)
                                .contains("backup.url: it is s3://bucket on node 1 and unset on node 3"),
                        fourth ->
                                assertThat(fourth).startsWith("DEGRADED node 4").endsWith("wrong key"));
    }

    @Test
    void anotherNodeRunsTheBackupsIfTheHolderOfTheRoleCannot() {
        ScheduleState state = state(Map.of(1, USUAL, 2, USUAL, 4, USUAL), Set.of(2, 3, 4), DONE);
        assertThat(state.runner(4)).contains(4);
        assertThat(state.runner(3)).contains(2);
        Map<Integer, Member> members = Map.of(1, USUAL, 2, member("30d", "wrong key"));
        assertThat(state(members, Set.of(1, 2), DONE).runner(2)).contains(1);
        assertThat(state(members, Set.of(2), DONE).runner(2)).contains(2);
    }
}
