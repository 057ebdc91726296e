package io.millrace.broker.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallTest {

    @Test
    void eachCallHasItsOwnNumber() {
        assertThat(Call.values())
                .allSatisfy(call -> assertThat(Call.of(call.number())).isSameAs(call));
    }
}
