package io.millrace.sql.backend;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class StateHistoryTest {

    private static final String SOURCE = "source";
    private static final String UNASSIGNED = "UNASSIGNED";

    private final StateHistory history = new StateHistory(Duration.ofNanos(5));

    @Test
    void stateThatTheLastCheckHasJustFoundDoesNotPersistYet() {
        history.observe(SOURCE, UNASSIGNED, 100);

        assertThat(history.persists(SOURCE, UNASSIGNED, 104)).isFalse();
        assertThat(history.persists(SOURCE, UNASSIGNED, 105)).isTrue();
        assertThat(history.persists(SOURCE, "STOPPED", 105)).isFalse();
    }

    @Test
    void laterChecksDoNotHideAStateThatPersists() {
        history.observe(SOURCE, UNASSIGNED, 100);
        history.observe(SOURCE, UNASSIGNED, 105);

        assertThat(history.persists(SOURCE, UNASSIGNED, 106)).isTrue();
    }

    @Test
    void recoveryStartsTheTimeAgain() {
        history.observe(SOURCE, UNASSIGNED, 100);
        history.observe(SOURCE, "RUNNING", 105);
        history.observe(SOURCE, UNASSIGNED, 110);

        assertThat(history.persists(SOURCE, UNASSIGNED, 111)).isFalse();
    }

    @Test
    void droppedObjectsAreForgotten() {
        history.observe(SOURCE, UNASSIGNED, 100);
        history.observe("sink", UNASSIGNED, 100);
        history.forgetAllExcept(List.of("sink"));

        assertThat(history.persists(SOURCE, UNASSIGNED, 200)).isFalse();
        assertThat(history.persists("sink", UNASSIGNED, 200)).isTrue();
    }
}
