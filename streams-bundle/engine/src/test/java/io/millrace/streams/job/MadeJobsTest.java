package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MadeJobsTest {

    private static final JobSpec COUNTS = new JobSpec("counts", "WordCount", Map.of("num.stream.threads", "2"));

    @TempDir
    private Path folder;

    private final Shared cluster = new Shared();

    /** The cluster metadata, kept in memory. */
    private static final class Shared implements Cluster {

        private final Map<String, byte[]> values = new TreeMap<>();
        private boolean shared = true;

        @Override
        public boolean isShared() {
            return shared;
        }

        @Override
        public List<ClusterNode> nodes() {
            return List.of();
        }

        @Override
        public Map<String, byte[]> values(String kind) {
            return Map.copyOf(values);
        }

        @Override
        public void put(String kind, String name, byte[] value) {
            if (value == null) {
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
            return () -> { };
        }
    }

    /** One node process with its data directory. */
    private final class Node {

        private final JobFiles files;
        private final Jobs jobs = new Jobs(List.of());
        private final MadeJobs made;

        Node(String name, JobSpec... given) {
            files = new JobFiles(folder.resolve(name).resolve("etc"), folder.resolve(name).resolve("data"));
            List.of(given).forEach(spec -> jobs.add(spec, true));
            JobFiles.read(files.made(), complaint -> {
                throw new AssertionError(complaint);
            }).forEach(spec -> jobs.add(spec, false));
            made = new MadeJobs(jobs, files);
            made.in(cluster);
        }

        List<JobSpec> all() {
            return jobs.list().stream().map(Job::spec).toList();
        }

        List<JobSpec> stored() {
            List<JobSpec> stored = new ArrayList<>(JobFiles.read(files.made(), complaint -> {
                throw new AssertionError(complaint);
            }));
            return stored;
        }
    }

    @Test
    void whatANodeMadeWhenItWasAloneIsThereAtTheOthers() throws IOException {
        cluster.shared = false;
        Node first = new Node("first");
        assertThat(first.made.create(COUNTS)).isTrue();
        assertThat(cluster.values).isEmpty();
        cluster.shared = true;
        Node second = new Node("second");
        second.made.follow();
        assertThat(second.all()).isEmpty();

        first.made.follow();
        second.made.follow();

        assertThat(second.all()).containsExactly(COUNTS);
        assertThat(second.stored()).containsExactly(COUNTS);
        assertThat(first.all()).containsExactly(COUNTS);
    }

    @Test
    void aJobThatWasDeletedWhileANodeWasAwayIsDeletedThereToo() throws IOException {
        Node first = new Node("first");
        new Node("second").made.follow();
        first.made.follow();
        first.made.create(COUNTS);
        new Node("second").made.follow();
        assertThat(new Node("second").all()).containsExactly(COUNTS);

        first.made.delete(COUNTS.name());
        Node again = new Node("second");
        again.made.follow();

        assertThat(again.all()).isEmpty();
        assertThat(again.stored()).isEmpty();
    }

    @Test
    void aJobThatWasMadeAnewElsewhereIsTheNewOneAndThatOfAFileStays() throws IOException {
        Node first = new Node("first");
        first.made.follow();
        first.made.create(COUNTS);
        Node second = new Node("second");
        JobSpec own = new JobSpec("counts", "Other", Map.of());
        Node third = new Node("third", own);
        second.made.follow();
        JobSpec changed = new JobSpec("counts", "WordCount", Map.of());

        first.made.delete("counts");
        assertThat(first.made.create(changed)).isTrue();
        assertThat(first.made.create(COUNTS)).as("the name is taken").isFalse();
        second.made.follow();
        third.made.follow();

        assertThat(second.all()).containsExactly(changed);
        assertThat(third.all()).containsExactly(own);
        assertThat(third.stored()).isEmpty();
    }
}
