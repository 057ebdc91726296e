package io.millrace.broker.tier;

import static io.millrace.broker.tier.TierPolicy.NEVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.log.LocalTier.Extent;
import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.TierLimits;
import io.millrace.broker.tier.TierPolicy.Gap;
import io.millrace.broker.tier.TierPolicy.Start;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every segment has 10 offsets and 100 bytes, and its newest record has 100 times its end offset as its time. */
class TierPolicyTest {

    /** Epoch 1 has the offsets up to 14, and epoch 2 those up to 29. */
    private static final Manifest THREE_SEGMENTS = manifest(0, 10, 20);

    private static final List<Extent> TWO_PENDING = List.of(extent(30), extent(40));

    @ParameterizedTest
    @CsvSource({
        "retention.ms=-1, 9000, 0",
        "retention.ms=1000, 2000, 0",
        "retention.ms=1000, 2001, 10",
        "retention.ms=1000, 5001, 40",
        "retention.ms=9223372036854775807, 9000, 0",
        "retention.ms=0 cleanup.policy=, 9000, 0",
        "retention.bytes=401, 0, 0",
        "retention.bytes=400, 0, 10",
        "retention.bytes=100, 0, 40",
        "retention.bytes=300 retention.ms=1000, 4001, 30"
    })
    void retentionCoversBothTiers(String settings, long now, long start) {
        assertThat(policy(settings, 50, now).logStart().offset()).isEqualTo(start);
    }

    @Test
    void retentionWaitsForTheStableEndAndSaysWhenToLookAgain() {
        assertThat(policy("retention.ms=0", 35, 9000).logStart()).isEqualTo(new Start(30, 9000));
        assertThat(policy("retention.ms=1000", 50, 2001).logStart()).isEqualTo(new Start(10, 3001));
        assertThat(policy("retention.ms=-1", 50, 2001).logStart()).isEqualTo(new Start(0, NEVER));
    }

    @ParameterizedTest
    @CsvSource({
        "local.retention.ms=0, 0, 30",
        "local.retention.ms=6500, 0, 20",
        "local.retention.ms=-1 retention.ms=-1, 0, 0",
        "retention.ms=6500 cleanup.policy=, 0, 20",
        "local.retention.bytes=0, 0, 30",
        "local.retention.bytes=300, 0, 20",
        "local.retention.bytes=301, 10, 10"
    })
    void localRetentionTakesOnlyUploadedSegments(String settings, long before, long after) {
        assertThat(policy(settings, 50, 9000).localStart(before).offset()).isEqualTo(after);
    }

    /** The cases follow the descriptions of the two settings in Kafka 4.4. The time is 4100. */
    @ParameterizedTest
    @CsvSource({
        "remote.copy.lag.ms=0 remote.copy.lag.bytes=999, 4100",
        "remote.copy.lag.ms=500 remote.copy.lag.bytes=0, 4100",
        "remote.copy.lag.ms=500, 4500",
        "remote.copy.lag.ms=500 remote.copy.lag.bytes=101, 4500",
        "remote.copy.lag.ms=500 remote.copy.lag.bytes=100, 4100",
        "remote.copy.lag.ms=500 local.retention.bytes=100, 4100",
        "remote.copy.lag.ms=-1 local.retention.ms=700, 4700",
        "remote.copy.lag.ms=-1 retention.ms=-1 remote.copy.lag.bytes=101, 9223372036854775807",
        "remote.copy.lag.ms=-1 retention.ms=-1, 4100",
        "remote.log.copy.disable=true, 9223372036854775807"
    })
    void aSegmentIsUploadedWhenEitherLagIsReached(String settings, long time) {
        assertThat(policy(settings, 50, 4100).uploadAt()).isEqualTo(time);
    }

    @Test
    void aTimestampInTheFutureDoesNotDelayAnUpload() {
        assertThat(policy("remote.copy.lag.ms=500", 50, 3000).uploadAt()).isEqualTo(3000);
    }

    @ParameterizedTest
    @CsvSource({
        "local.retention.ms=3600000, 900000, 1073741824",
        "local.retention.ms=1 local.retention.bytes=1, 5000, 16777216",
        "local.retention.bytes=400000000 segment.ms=7, 7, 100000000",
        "local.retention.bytes=1 max.message.bytes=50000000 retention.ms=-1, 604800000, 50000000"
    })
    void segmentsAreSmallEnoughForTheLocalRetention(String settings, long rollMs, int segmentBytes) {
        assertThat(limits(settings))
                .returns(rollMs, TierLimits::rollMs)
                .returns(segmentBytes, TierLimits::segmentBytes);
    }

    @Test
    void aManifestIsCutBackToTheLastSegmentThatTheLeaderHas() {
        assertThat(TierPolicy.cutBack(THREE_SEGMENTS, 30, THREE_SEGMENTS::epochAt))
                .isEqualTo(THREE_SEGMENTS);
        assertThat(TierPolicy.cutBack(THREE_SEGMENTS, 30, _ -> -1)).isEqualTo(THREE_SEGMENTS);
        assertThat(TierPolicy.cutBack(THREE_SEGMENTS, 29, THREE_SEGMENTS::epochAt)
                        .endOffset())
                .isEqualTo(20);
        Manifest ofEpochOne = TierPolicy.cutBack(THREE_SEGMENTS, 99, _ -> 1);
        assertThat(ofEpochOne.endOffset()).isEqualTo(10);
        assertThat(ofEpochOne.epochs()).containsExactly(new EpochStart(1, 0));
    }

    @Test
    void aStartOffsetBeyondTheLeadersLogDoesNotHideItsNewRecords() {
        assertThat(TierPolicy.cutBack(THREE_SEGMENTS.startAt(25), 12, _ -> 1).startOffset())
                .isEqualTo(12);
        assertThat(TierPolicy.cutBack(Manifest.empty(500), 300, _ -> 1).startOffset())
                .isEqualTo(300);
    }

    @Test
    void aGapIsFoundAndExpiresWithTheRecordsBeforeIt() {
        Manifest gapped = manifest(0, 20);

        assertThat(TierPolicy.firstGap(THREE_SEGMENTS, 30)).isEmpty();
        assertThat(TierPolicy.firstGap(THREE_SEGMENTS, 35)).contains(new Gap(30, 35));
        assertThat(TierPolicy.firstGap(gapped, 30)).contains(new Gap(10, 20));
        assertThat(TierPolicy.firstGap(gapped, 10)).isEmpty();
        assertThat(new TierPolicy(limits("retention.ms=0"), gapped, TWO_PENDING, 50, 1001)
                        .logStart()
                        .offset())
                .isEqualTo(20);
    }

    private static TierPolicy policy(String settings, long stableEnd, long now) {
        return new TierPolicy(limits(settings), THREE_SEGMENTS, TWO_PENDING, stableEnd, now);
    }

    private static TierLimits limits(String settings) {
        Map<String, String> config = new HashMap<>();
        Arrays.stream(settings.split(" ", -1))
                .map(setting -> setting.split("=", 2))
                .forEach(pair -> config.put(pair[0], pair[1]));
        return TierLimits.of(LogConfig.of(config));
    }

    private static Extent extent(long base) {
        return new Extent(base, base + 10, 100, () -> (base + 10) * 100);
    }

    private static Manifest manifest(long... bases) {
        Manifest manifest = Manifest.empty(0);
        for (long base : bases) {
            long end = base + 10;
            manifest = manifest.append(
                    new RemoteSegment(RemoteSegment.name(base, end, 2, 0), base, end, 100, end * 100, end * 100),
                    List.of(new EpochStart(1, 0), new EpochStart(2, 15)));
        }
        return manifest;
    }
}
