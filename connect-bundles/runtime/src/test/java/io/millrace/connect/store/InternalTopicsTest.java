package io.millrace.connect.store;

import static io.millrace.connect.store.InternalTopics.OWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.broker.PlatformTopics;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InternalTopicsTest {

    @Test
    void theBrokerProtectsExactlyTheTopicsThatTheRuntimeUses() {
        assertThat(PlatformTopics.BUILT_IN)
                .containsExactlyInAnyOrder(OWN.configs().name(), OWN.offsets().name(), OWN.statuses().name());
    }

    @Test
    void aMissingTopicIsLostIfALaterOneExists() {
        assertThat(OWN.isLost(OWN.configs(), Set.of("connect-offsets", "connect-status"))).isTrue();
        assertThat(OWN.isLost(OWN.offsets(), Set.of("connect-configs", "connect-status"))).isTrue();
        assertThat(OWN.isLost(OWN.configs(), PlatformTopics.BUILT_IN)).isFalse();
    }

    @Test
    void aFirstStartThatWasInterruptedHasLostNothing() {
        assertThat(OWN.isLost(OWN.configs(), Set.of("orders"))).isFalse();
        assertThat(OWN.isLost(OWN.offsets(), Set.of("connect-configs"))).isFalse();
        assertThat(OWN.isLost(OWN.statuses(), Set.of("connect-configs", "connect-offsets"))).isFalse();
    }
}
