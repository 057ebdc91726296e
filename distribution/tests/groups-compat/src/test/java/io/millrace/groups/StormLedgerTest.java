package io.millrace.groups;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class StormLedgerTest {

    private long now;
    private final StormLedger ledger = new StormLedger(() -> now);

    @Test
    void aLateAssignmentMayHaveReplacedAnExpiredOwner() {
        ledger.own("frozen", Set.of(0, 1), 6);
        now = 20;
        ledger.own("slow", Set.of(0), 19);

        assertThat(ledger.isOwnedByAnother("slow", 0)).isFalse();
        assertThat(ledger.isOwnedByAnother("slow", 1)).isTrue();
    }

    @Test
    void aLateAssignmentDoesNotReplaceALiveOwner() {
        now = 20;
        ledger.own("live", Set.of(0), 26);
        ledger.own("slow", Set.of(0), 19);

        assertThat(ledger.isOwnedByAnother("slow", 0)).isTrue();
        assertThat(ledger.violations()).isEmpty();
    }

    @Test
    void twoLiveOwnersAreAViolation() {
        ledger.own("first", Set.of(0), 6);
        ledger.own("second", Set.of(0), 6);

        assertThat(ledger.violations()).containsExactly("partition 0 is assigned to second while first owns it");
    }
}
