package io.millrace.itest.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CrashWorkload;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * {@code kill -9} in a loop under load. Longer: {@code -Dmillrace.crash.kills=200}; the same moments again: {@code -Dseed=N}, as
 * printed.
 */
@Tag(Suite.SEEDED)
class CrashIT {

    private static final int KILLS = Integer.getInteger("millrace.crash.kills", 5);

    @TempDir
    private Path folder;

    @Test
    @Timeout(600)
    void whatWasAcknowledgedSurvivesKillNine() throws Exception {
        crash(1);
    }

    @Test
    @Tag(Suite.FAULTS)
    @Timeout(3600)
    void whatWasAcknowledgedSurvivesRepeatedKillsAndStops() throws Exception {
        crash(KILLS);
    }

    private void crash(int kills) throws Exception {
        long seed = Seed.get();
        System.out.println("seed=" + seed);
        Random random = new Random(seed);
        int port = Millrace.freePort();
        Path data = folder.resolve("data");
        Millrace broker = Millrace.startOn(port, data);
        try (CrashWorkload workload = new CrashWorkload(broker.bootstrap())) {
            for (int kill = 0; kill < kills; kill++) {
                workload.awaitProgress();
                LockSupport.parkNanos(random.nextLong(Duration.ofMillis(700).toNanos()));
                workload.createTopic();
                Map<TopicPartition, Long> confirmed = workload.confirmedOffsets();
                if (kill % 5 == 4) {
                    // A stop in order is a restart, too, and requests are under way then as well.
                    assertThat(broker.terminate(Duration.ofSeconds(20))).isZero();
                } else {
                    broker.kill();
                }
                broker = Millrace.startOn(port, data);
                workload.assertTopicsAndOffsetsAreThere(confirmed);
            }
            workload.awaitProgress();
            System.out.println(kills + " crashes: " + workload.stopAndVerify());
        } finally {
            broker.close();
        }
    }
}
