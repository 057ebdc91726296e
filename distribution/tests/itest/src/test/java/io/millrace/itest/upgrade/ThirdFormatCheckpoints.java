package io.millrace.itest.upgrade;

import static io.millrace.itest.upgrade.ArchivedCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LiveFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The local checkpoints of {@link ThirdFormat}. Each is on the node that ran its task. */
record ThirdFormatCheckpoints(ArchivedCluster cluster) {

    private static final List<String> JOBS =
            List.of(ThirdFormatProgram.JOB, ThirdFormatSql.HEAP_JOB, ThirdFormatSql.ROCKSDB_JOB);

    /** A file of a checkpoint, as {@code JOB/CHANGELOG-PARTITION/NUMBER/...}. */
    private record CheckpointFile(int node, Path path) {

        boolean isOf(String job, String suffix) {
            return path.toString().startsWith(job)
                    && !path.getName(2).toString().equals("partial")
                    && path.toString().endsWith(suffix);
        }
    }

    /** Returns whether each job has a checkpoint, and only the view that is meant to has RocksDB's files in it. */
    boolean exist() throws IOException {
        List<CheckpointFile> files = files();
        return JOBS.stream()
                .allMatch(job -> files.stream().anyMatch(file -> file.isOf(job, "manifest"))
                        && files.stream().anyMatch(file -> file.isOf(job, ".sst"))
                                == job.equals(ThirdFormatSql.ROCKSDB_JOB));
    }

    /**
     * Gives every node all checkpoints, because the node that gets a task depends on the order in which they come up.
     *
     * @return the changelog partitions that have a checkpoint
     */
    List<String> copyToAllNodes() throws IOException {
        assertThat(exist()).as("the archived checkpoints").isTrue();
        List<CheckpointFile> files = files();
        for (CheckpointFile file : files) {
            for (int node : NODES) {
                if (node != file.node()) {
                    Path copy = root(node).resolve(file.path());
                    Files.createDirectories(copy.getParent());
                    Files.copy(root(file.node()).resolve(file.path()), copy);
                }
            }
        }
        return files.stream()
                .map(file -> file.path().getName(1).toString())
                .distinct()
                .toList();
    }

    /** Results cannot show this, since a job that replays its whole changelog has the same state. */
    void assertUsed(List<String> changelogs) throws IOException {
        List<String> lines = new ArrayList<>();
        for (int node : NODES) {
            lines.addAll(Files.readAllLines(cluster.data(node).resolve("logs/millrace.log")));
        }
        lines.removeIf(line -> !line.contains("checkpoint"));
        assertThat(lines).noneMatch(line -> line.contains("discarding"));
        for (String changelog : changelogs) {
            assertThat(String.join("\n", lines)).contains("restored " + changelog + " from its checkpoint");
        }
    }

    private Path root(int node) {
        return cluster.data(node).resolve("streams/checkpoints");
    }

    private List<CheckpointFile> files() throws IOException {
        List<CheckpointFile> files = new ArrayList<>();
        for (int node : NODES) {
            Path root = root(node);
            if (Files.isDirectory(root)) {
                LiveFiles.under(root).forEach(path -> files.add(new CheckpointFile(node, root.relativize(path))));
            }
        }
        return files;
    }
}
