package io.millrace.broker.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BandwidthTest {

    @ParameterizedTest
    @ValueSource(ints = {0, 3_000_000})
    void aMinuteCarriesTheLimitAlsoWithBatchesAboveTheFetchSize(int batchBytes) {
        Bandwidth bandwidth = new Bandwidth();
        bandwidth.setLimit(1_000_000);
        for (long now = 1_000_000; now < 1_060_000; now += Math.max(1, bandwidth.delayMs(now))) {
            bandwidth.charge(Math.max(batchBytes, bandwidth.fetchBytes(8 << 20)), now);
        }
        assertThat(bandwidth.totalBytes()).isBetween(60_000_000L, 60_500_000L + batchBytes);
    }
}
