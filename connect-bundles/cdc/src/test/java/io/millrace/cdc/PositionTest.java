package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class PositionTest {

    @Test
    void aTransactionThatBeganBeforeTheSlotHasLostNothing() {
        assertThat(new Position(Map.of("lsn", 40L, "lsn_proc", 40L)).reached()).isGreaterThan(50);
    }

    @Test
    void theCommitLsnIsUsedAfterATransaction() {
        assertThat(new Position(Map.of("lsn", 40L, "lsn_proc", 40L, "lsn_commit", 50L)).reached())
                .isEqualTo(50);
        assertThat(new Position(Map.of("lsn", 40L, "snapshot_completed", true)).reached())
                .isEqualTo(40);
        assertThat(new Position(null).reached()).isZero();
    }
}
