package io.millrace.itest.upgrade;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.EarlierRelease;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.workload.SecuredCluster;
import io.millrace.itest.workload.Workload;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three secured nodes are upgraded one at a time, while views, a copy, a queue, connectors and a job run. */
@Tag(Suite.FAULTS)
@SeveralNodes
class WorkloadUpgradeIT {

    private static final String EARLIER = "9c1eff65";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void everyFeatureContinuesAndLosesNothing() throws Exception {
        Path earlier = EarlierRelease.of(EARLIER);
        try (EmbeddedPostgres postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
                SecuredCluster cluster = new SecuredCluster("log.retention.check.interval.ms=10000");
                Workload workload = new Workload(cluster)) {
            cluster.start(earlier, directory);
            workload.start(postgres, directory, Seed.get());
            workload.awaitProgress();
            List<SecuredNode> order = new ArrayList<>(cluster.nodes());
            Collections.shuffle(order, new Random(Seed.get()));
            for (SecuredNode node : order) {
                System.out.println("upgrading " + node.data());
                eventually(() -> node.succeed("GET", "/health/safe-to-stop", ""));
                Result stopped = node.stop();
                assertThat(stopped.exitCode()).as(stopped.output()).isZero();
                workload.awaitProgress();
                cluster.restart(node, Millrace.home());
                cluster.awaitHealthy();
                workload.awaitProgress();
            }
            workload.stopAndVerify();
        }
    }
}
