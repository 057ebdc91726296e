package io.millrace.broker.share;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag(Suite.SEEDED)
class QueueSimulationTest {

    @Test
    void noRecordIsLostHeldTwiceDeliveredEarlyOrDeliveredAfterAnAnsweredAccept() {
        long finished = 0;
        int runs = Seed.count(60);
        for (long seed = Seed.get(); seed < Seed.get() + runs; seed++) {
            try {
                finished += new QueueSimulation(seed, Defect.NONE).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(finished).isGreaterThan(500L * runs);
    }

    @ParameterizedTest
    @EnumSource(names = "NONE", mode = EnumSource.Mode.EXCLUDE)
    void theSimulationFindsAPlantedDefect(Defect defect) {
        assertThat(LongStream.range(Seed.get(), Seed.get() + 200)
                        .mapToObj(seed -> catchThrowable(() -> new QueueSimulation(seed, defect).run()))
                        .anyMatch(failure -> failure instanceof AssertionError
                                && failure.getMessage().contains(defect.symptom)))
                .isTrue();
    }
}
