package io.millrace.itest.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.workload.BackupLoad;
import io.millrace.itest.workload.JobLoad;
import io.millrace.itest.workload.SecuredCluster;
import io.millrace.itest.workload.TieredLoad;
import io.millrace.itest.workload.Workload;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * All features run on three secured nodes while plugins are swapped and two of the nodes are killed. Results must be
 * exact, and the first node, which stays up, must not grow. {@code -Dmillrace.soak.minutes} sets the length.
 */
@Tag(Suite.FAULTS)
@SeveralNodes
class SoakIT {

    private static final Duration LENGTH = Duration.ofMinutes(Long.getLong("millrace.soak.minutes", 4));
    private static final int MIN_ROUNDS = 8;
    private static final Duration ROUND = LENGTH.dividedBy(40);
    private static final List<String> PLUGINS = List.of("cdc", "jdbc", "measured");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void resultsAreExactAndTheNodeThatStaysUpDoesNotGrow() throws Exception {
        System.out.println("soak with seed " + Seed.get() + " in " + directory);
        Path backup = directory.resolve("backup");
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                SecuredCluster cluster = new SecuredCluster(
                        "backup.url=" + backup,
                        "backup.interval.ms=60000",
                        "remote.storage.url=file://" + Files.createDirectory(directory.resolve("store")),
                        // These reach their limits during the warm-up.
                        "log.journal.bytes=" + (16 << 20),
                        "plugin.kept.versions=1",
                        "log.retention.check.interval.ms=10000",
                        "log.segment.delete.delay.ms=10000",
                        "log.cleaner.delete.retention.ms=" + SecuredCluster.TIMEOUT.toMillis());
                Workload workload = new Workload(cluster)) {
            cluster.start(Millrace.home(), directory);
            workload.start(postgres, directory, Seed.get());
            workload.add(new TieredLoad(cluster));
            workload.add(new BackupLoad(cluster, backup));
            SecuredCluster.sql(cluster.first(), "ALTER SOURCE shop SET (history = '1 minute')");
            workload.awaitProgress();
            ResourceUse resources = new ResourceUse(cluster.first(), shortenSegments(cluster.admin()));

            Random random = new Random(Seed.get());
            long start = System.nanoTime();
            for (int round = 0; round < MIN_ROUNDS || since(start).compareTo(LENGTH) < 0; round++) {
                long roundStart = System.nanoTime();
                String faults = disturb(cluster, workload, round, random);
                Thread.sleep(ROUND.minus(since(roundStart)));
                System.out.printf("%4d s: %s; %s%n", since(start).toSeconds(), faults, resources.sample());
            }
            Path audit = cluster.first().data().resolve("logs/audit.log");
            assertAll(
                    workload::stopAndVerify,
                    resources::assertNoGrowth,
                    () -> assertThat(Files.readAllLines(audit))
                            .as("audit entries, which the steady load must not add")
                            .filteredOn(line -> line.matches(".*\\((SQL|WriteTxnMarkers)\\)"))
                            .hasSizeLessThan(50));
        }
    }

    /** Kills a node, and swaps a plugin before that or while the node is down. */
    private String disturb(SecuredCluster cluster, Workload workload, int round, Random random) throws Exception {
        SecuredNode victim = cluster.nodes().get(1 + random.nextInt(2));
        String plugin = PLUGINS.get(round % PLUGINS.size());
        boolean swapsFirst = random.nextBoolean();
        if (swapsFirst) {
            swap(cluster, plugin, round);
        }
        Thread.sleep(random.nextInt(2_000));
        victim.kill();
        workload.awaitProgress();
        if (!swapsFirst) {
            swap(cluster, plugin, round);
        }
        cluster.restart(victim, Millrace.home());
        cluster.awaitHealthy();
        workload.awaitProgress();
        return "killed %s, swapped %s %s"
                .formatted(victim.data().getFileName(), plugin, swapsFirst ? "before" : "meanwhile");
    }

    private void swap(SecuredCluster cluster, String plugin, int round) throws Exception {
        String version = "9.0." + round;
        Path jar;
        if (plugin.equals("measured")) {
            jar = JobLoad.plugin(directory, version);
        } else {
            try (var bundles =
                    Files.newDirectoryStream(Millrace.home().resolve("plugins"), "millrace-" + plugin + "-*")) {
                jar = PluginFile.versioned(bundles.iterator().next(), version, directory.resolve(plugin + ".jar"));
            }
        }
        cluster.upload("PUT", "/plugins/" + plugin, jar);
    }

    /**
     * Only closed segments are compacted or deleted, and this load would take hours to fill one.
     *
     * @return the other topics, which keep every record for longer than the test
     */
    private static Set<String> shortenSegments(Admin admin) throws Exception {
        Set<String> growing = new TreeSet<>();
        for (String topic : admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get()) {
            ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
            Config config = admin.describeConfigs(List.of(resource)).all().get().get(resource);
            boolean retains = config.get("cleanup.policy").value().equals("delete")
                    && Long.parseLong(config.get("retention.ms").value())
                            >= Duration.ofHours(1).toMillis();
            if (retains || topic.endsWith(".entries")) {
                growing.add(topic);
            } else {
                AlterConfigOp change =
                        new AlterConfigOp(new ConfigEntry("segment.ms", "30000"), AlterConfigOp.OpType.SET);
                admin.incrementalAlterConfigs(Map.of(resource, List.of(change)))
                        .all()
                        .get();
            }
        }
        System.out.println("topics that keep their records: " + growing);
        return growing;
    }

    private static Duration since(long nanos) {
        return Duration.ofNanos(System.nanoTime() - nanos);
    }
}
