package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.hosted.ProgramStatus.ClientFailure;
import io.millrace.streams.flow.MainProcess.Phase;
import io.millrace.streams.flow.MainProcess.Status;
import java.util.Optional;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ProgramStatusTest {

    private static final long GRACE = ProgramStatus.GRACE.toNanos();

    private static Status afterMainThrew(Throwable thrown, boolean isProcessing) {
        return new ProgramStatus(
                        OptionalInt.empty(),
                        Optional.of(thrown),
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        isProcessing)
                .at(0);
    }

    private static ProgramStatus afterClientFailed(OptionalInt exitStatus, boolean isFinal) {
        ClientFailure failure = new ClientFailure(new IllegalStateException("no rate"), isFinal, 0);
        return new ProgramStatus(exitStatus, Optional.empty(), Optional.empty(), Optional.of(failure), true, false);
    }

    @Test
    void anExceptionFromMainEndsOnlyAProgramThatIsNotProcessing() {
        Throwable thrown = new IllegalStateException("port in use");

        assertThat(afterMainThrew(thrown, true).phase()).isEqualTo(Phase.ALIVE);
        assertThat(afterMainThrew(thrown, true).detail()).contains("port in use");
        assertThat(afterMainThrew(thrown, false).phase()).isEqualTo(Phase.CRASHED);
    }

    @Test
    void aRemovedKafkaMethodIsNamedAndNotRetried() {
        Status status =
                afterMainThrew(new NoSuchMethodError("org.apache.kafka.streams.kstream.KStream.through"), false);

        assertThat(status.phase()).isEqualTo(Phase.REJECTED);
        assertThat(status.detail()).contains("KStream.through", "Kafka 4");
    }

    @Test
    void aFailedClientEndsTheProgramAfterTheGracePeriod() {
        assertThat(afterClientFailed(OptionalInt.empty(), false).at(GRACE - 1).phase())
                .isEqualTo(Phase.FAILING);
        assertThat(afterClientFailed(OptionalInt.empty(), false).at(GRACE).phase())
                .isEqualTo(Phase.CRASHED);
        assertThat(afterClientFailed(OptionalInt.empty(), true).at(GRACE).phase())
                .isEqualTo(Phase.REJECTED);
    }

    @Test
    void exitingWithStatusZeroDoesNotHideAFailedClient() {
        Status status = afterClientFailed(OptionalInt.of(0), false).at(0);

        assertThat(status.phase()).isEqualTo(Phase.CRASHED);
        assertThat(status.detail()).isEqualTo("no rate");
    }
}
