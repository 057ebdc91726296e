package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.streams.flow.MainSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.kafka.common.errors.NotControllerException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestJobRegistryTest {

    private static final JobSpec COUNTS = new JobSpec("counts", "WordCount", Map.of("num.stream.threads", "2"));

    @TempDir
    private Path directory;

    private final InMemoryCluster cluster = new InMemoryCluster();

    /** The cluster metadata, kept in memory. */
    private static final class InMemoryCluster implements Cluster {

        private final Map<String, byte[]> values = new TreeMap<>();
        private final Map<String, byte[]> others = new TreeMap<>();
        private List<ClusterNode> nodes = List.of();
        private boolean shared = true;
        private boolean hasQuorum = true;

        @Override
        public boolean isShared() {
            return shared;
        }

        @Override
        public List<ClusterNode> nodes() {
            return nodes;
        }

        @Override
        public Map<String, byte[]> values(String kind) {
            return Map.copyOf(kind.equals("job") ? values : others);
        }

        @Override
        public void put(String kind, String name, byte[] value) {
            if (!hasQuorum) {
                throw new NotControllerException("no majority");
            } else if (!kind.equals("job")) {
                others.put(name, value);
            } else if (value == null) {
                values.remove(name);
            } else {
                values.put(name, value);
            }
        }

        @Override
        public boolean has(String duty) {
            return false;
        }

        @Override
        public ClusterNode holder(String duty) {
            return null;
        }

        @Override
        public Subscription onChange(Runnable changed) {
            return () -> {};
        }
    }

    /** One node process with its data directory. */
    private final class Node {

        private final JobFiles files;
        private final Jobs jobs = new Jobs(List.of());
        private final RestJobRegistry registry;

        Node(String name, JobSpec... fileJobs) {
            files = new JobFiles(
                    directory.resolve(name).resolve("etc"),
                    directory.resolve(name).resolve("data"));
            List.of(fileJobs).forEach(spec -> jobs.add(spec, true));
            JobFiles.read(files.made(), error -> {
                        throw new AssertionError(error);
                    })
                    .forEach(spec -> jobs.add(spec, false));
            registry = new RestJobRegistry(jobs, files);
            registry.setCluster(cluster);
        }

        List<JobSpec> all() {
            return jobs.list().stream().map(Job::spec).toList();
        }

        List<JobSpec> stored() {
            List<JobSpec> stored = new ArrayList<>(JobFiles.read(files.made(), error -> {
                throw new AssertionError(error);
            }));
            return stored;
        }
    }

    @Test
    void aJobWithAMainMethodIsRejectedUntilEveryLiveNodeSupportsIt() throws IOException {
        cluster.nodes = List.of(new ClusterNode(0, "a:1", true), new ClusterNode(1, "b:1", true));
        MainSpec main = new MainSpec("app", "", List.of("in", "out"), Map.of("port", "7000"));
        JobSpec spec = new JobSpec("app", "app", Map.of(), Optional.of(main));
        Node first = new Node("first");
        first.registry.setNodeId(() -> 0);

        assertThatThrownBy(() -> first.registry.create(spec)).hasMessageContaining("the nodes [1] cannot run");
        assertThat(first.all()).isEmpty();

        Node second = new Node("second");
        second.registry.setNodeId(() -> 1);
        second.registry.syncWithCluster();
        assertThat(first.registry.create(spec)).isTrue();
        second.registry.syncWithCluster();
        assertThat(second.stored()).containsExactly(spec);
    }

    @Test
    void aJobCreatedOnAStandaloneNodeIsReplicatedOnceItIsInACluster() throws IOException {
        cluster.shared = false;
        Node first = new Node("first");
        assertThat(first.registry.create(COUNTS)).isTrue();
        assertThat(cluster.values).isEmpty();
        cluster.shared = true;
        Node second = new Node("second");
        second.registry.syncWithCluster();
        assertThat(second.all()).isEmpty();

        first.registry.syncWithCluster();
        second.registry.syncWithCluster();

        assertThat(second.all()).containsExactly(COUNTS);
        assertThat(second.stored()).containsExactly(COUNTS);
        assertThat(first.all()).containsExactly(COUNTS);
    }

    @Test
    void withoutAQuorumAChangeFailsAsUnavailableAndLeavesTheJobs() throws IOException {
        Node node = new Node("first");
        node.registry.create(COUNTS);
        cluster.hasQuorum = false;

        assertThatThrownBy(() -> node.registry.create(new JobSpec("other", "WordCount", Map.of())))
                .hasFieldOrPropertyWithValue("status", 503)
                .hasMessageContainingAll("job other", "no majority");
        assertThatThrownBy(() -> node.registry.delete(COUNTS.name())).hasFieldOrPropertyWithValue("status", 503);
        assertThat(node.all()).containsExactly(COUNTS);
    }

    @Test
    void aJobDeletedWhileANodeWasDownIsDeletedOnThatNodeToo() throws IOException {
        Node first = new Node("first");
        new Node("second").registry.syncWithCluster();
        first.registry.syncWithCluster();
        first.registry.create(COUNTS);
        new Node("second").registry.syncWithCluster();
        assertThat(new Node("second").all()).containsExactly(COUNTS);

        first.registry.delete(COUNTS.name());
        Node restarted = new Node("second");
        restarted.registry.syncWithCluster();

        assertThat(restarted.all()).isEmpty();
        assertThat(restarted.stored()).isEmpty();
    }

    @Test
    void aRecreatedJobReplacesTheOldOneButNotAJobDefinedInAFile() throws IOException {
        Node first = new Node("first");
        first.registry.syncWithCluster();
        first.registry.create(COUNTS);
        Node second = new Node("second");
        JobSpec fileJob = new JobSpec("counts", "Other", Map.of());
        Node third = new Node("third", fileJob);
        second.registry.syncWithCluster();
        JobSpec changed = new JobSpec("counts", "WordCount", Map.of());

        first.registry.delete("counts");
        assertThat(first.registry.create(changed)).isTrue();
        assertThat(first.registry.create(COUNTS)).as("the name is taken").isFalse();
        second.registry.syncWithCluster();
        third.registry.syncWithCluster();

        assertThat(second.all()).containsExactly(changed);
        assertThat(third.all()).containsExactly(fileJob);
        assertThat(third.stored()).isEmpty();
    }
}
