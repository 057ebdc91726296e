package io.millrace.kernel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.api.health.PipelineReporter;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class SamplerTest {

    private static final Id JOB = new Id("job", "j");

    private static PipelineObject job(long time, long position, long lag) {
        return new PipelineObject(
                new Ref(Kind.JOB, "j"),
                "",
                "RUNNING",
                List.of(),
                List.of(),
                List.of(),
                new Progress(position, lag),
                Optional.empty(),
                Instant.ofEpochMilli(time));
    }

    @Test
    void aFailingReporterMakesTheReportIncompleteAndHidesNoOther() throws InterruptedException {
        List<PipelineReporter> reporters = List.of(() -> List.of(job(1000, 0, 0)), () -> {
            throw new IllegalStateException("no leader");
        });
        Sampler sampler = new Sampler(() -> reporters, InstantSource.fixed(Instant.ofEpochMilli(1000)));
        sampler.sample(Duration.ofMinutes(1));
        assertThat(sampler.reports(2).reports()).extracting(Report::id).containsExactly(JOB);
        assertThat(sampler.reports(2).incomplete()).containsExactly("node 2 cannot read the state of all its objects");
    }

    @Test
    @Timeout(60)
    void theLastFiguresOfAReporterThatNowFailsAreNotReported() throws InterruptedException {
        Iterator<PipelineObject> samples = List.of(job(1000, 0, 0)).iterator();
        List<PipelineReporter> reporters = List.of(() -> List.of(samples.next()));
        Sampler sampler = new Sampler(() -> reporters, InstantSource.fixed(Instant.ofEpochMilli(1000)));
        sampler.sample(Duration.ofMinutes(1));
        assertThat(sampler.reports(2).reports())
                .extracting(Report::state, Report::lag, Report::behindMs)
                .containsExactly(tuple("RUNNING", 0L, 0L));
        while (sampler.reports(2).incomplete().isEmpty()) {
            sampler.sample(Duration.ofMinutes(1));
        }
        assertThat(sampler.reports(2).reports())
                .extracting(Report::state, Report::lag, Report::behindMs)
                .containsExactly(tuple("UNKNOWN", null, null));
    }

    @Test
    void theHistoryHoldsOneHourAndThenNothingOfADeletedObject() {
        Tracks tracks = new Tracks();
        long now = 0;
        while (now < 3 * Series.LENGTH_MS) {
            now += 2000;
            tracks.expire(now);
            tracks.observe(job(now, now / 100, 0));
        }
        assertThat(tracks.history(JOB).rate()).hasSize(360).containsOnly(10.0);
        tracks.expire(now + Series.LENGTH_MS);
        assertThat(tracks.history(JOB).time()).isEmpty();
    }

    @Test
    void aRestartedCounterAndAnOutdatedReportGiveNoFigures() {
        Tracks tracks = new Tracks();
        tracks.observe(job(1000, 500, 0));
        PipelineObject restarted = job(6000, 3, 0);
        tracks.observe(restarted);
        assertThat(tracks.report(restarted, 1, 6000).rate()).isNull();
        assertThat(tracks.report(restarted, 1, 6000).behindMs()).isZero();
        assertThat(tracks.report(restarted, 1, 6000 + Tracks.OUTDATED_MS).behindMs())
                .isNull();
    }

    @Test
    void historiesOfSeveralNodesJoinWithAGapAndTheStalenessOfInputs() {
        Series first = Series.of(List.of(new Series.Point(10_000, 1.0, 0L, 0.0)));
        Series second = Series.of(List.of(new Series.Point(30_000, 2.0, 5L, 1.0)));
        Series input = Series.of(List.of(new Series.Point(30_000, 9.0, 9L, 25.0)));
        Series merged = Series.merge(List.of(second, first), List.of(input));
        assertThat(merged.rate()).containsExactly(1.0, null, 2.0);
        assertThat(merged.freshnessSeconds()).containsExactly(0.0, null, 25.0);
    }
}
