package io.millrace.connect.store;

import static io.millrace.connect.store.InternalTopics.BUILT_IN;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.broker.PlatformTopics;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InternalTopicsTest {

    @Test
    void theBrokerProtectsExactlyTheTopicsThatTheRuntimeUses() {
        assertThat(PlatformTopics.BUILT_IN)
                .containsExactlyInAnyOrder(
                        BUILT_IN.configs().name(),
                        BUILT_IN.offsets().name(),
                        BUILT_IN.statuses().name());
    }

    @Test
    void aMissingTopicIsLostIfALaterOneExists() {
        assertThat(BUILT_IN.isLost(BUILT_IN.configs(), Set.of("connect-offsets", "connect-status")))
                .isTrue();
        assertThat(BUILT_IN.isLost(BUILT_IN.offsets(), Set.of("connect-configs", "connect-status")))
                .isTrue();
        assertThat(BUILT_IN.isLost(BUILT_IN.configs(), PlatformTopics.BUILT_IN)).isFalse();
    }

    @Test
    void aFirstStartThatWasInterruptedHasLostNothing() {
        assertThat(BUILT_IN.isLost(BUILT_IN.configs(), Set.of("orders"))).isFalse();
        assertThat(BUILT_IN.isLost(BUILT_IN.offsets(), Set.of("connect-configs")))
                .isFalse();
        assertThat(BUILT_IN.isLost(BUILT_IN.statuses(), Set.of("connect-configs", "connect-offsets")))
                .isFalse();
    }
}
