package io.millrace.cli;

import io.millrace.api.objects.ObjectStore;
import io.millrace.backup.Generation;
import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import io.millrace.cli.backup.BackupTime;
import io.millrace.cli.backup.RestoreRun;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "restore",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Create the first node of a new cluster from a backup, with the same offsets.",
            "Start that node afterwards, and add further nodes with --join."
        })
final class Restore implements Callable<Integer> {

    private static final String COMMAND = "io.millrace.broker.RestoreCommand";
    private static final String RETENTION_WARNING =
            "Retention applies to the restored records: minutes after the start,"
                    + " the node deletes those that are older than their topic's retention.ms. To keep them, add"
                    + " --set log.retention.check.interval.ms=86400000, and raise retention.ms within that day.";

    @Mixin
    private BackupLocation location;

    @Option(
            names = "--at",
            paramLabel = "TIME",
            description =
                    "Restore the last generation up to this time, such as '2026-12-27 09:00Z' (default: the newest).")
    private String at;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "Whose generation to restore, if a cluster and its restored copy both write to the backup.")
    private String cluster;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "New or empty data directory (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(
            names = "--log-dirs",
            paramLabel = "DIR",
            split = ",",
            description = "New or empty log directories, if the node is going to have log.dirs set.")
    private List<Path> logDirs = List.of();

    @Option(names = "--node-id", paramLabel = "ID", description = "The id of the node (default: 1).")
    private int nodeId = 1;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException {
        if (nodeId < 0) {
            throw new IOException("--node-id " + nodeId + " is negative; node ids begin at 0");
        }
        Optional<Instant> time = Optional.ofNullable(at).map(BackupTime::parse);
        try (ObjectStore store = location.openExisting()) {
            Repository backup = location.repository(store);
            Generation generation = backup.catalog().select(time, Optional.ofNullable(cluster));
            try {
                return restore(backup, generation);
            } catch (IOException e) {
                throw backup.explain(e, generation);
            }
        }
    }

    private int restore(Repository backup, Generation generation) throws IOException {
        Manifest manifest = backup.manifest(generation);
        Path target = Target.folder(data);
        List<Path> directories = logDirs.stream()
                .map(directory -> directory.toAbsolutePath().normalize())
                .distinct()
                .toList();
        String clusterId = new RestoreRun(backup, target, directories)
                .run(
                        manifest,
                        (metadata, used, offsets) -> complete(
                                target.resolve("broker"), nodeId, metadata, used, offsets, manifest.secured()));
        Map<String, Object> fields = Backup.fields(generation);
        fields.put("new_cluster_id", clusterId);
        return output.printResult(
                "Restored " + Backup.describe(generation) + "\nStart node " + nodeId + " of the new cluster "
                        + clusterId
                        + " with: millrace start --data " + target
                        + (directories.isEmpty()
                                ? ""
                                : " --set log.dirs="
                                        + String.join(
                                                ",",
                                                directories.stream()
                                                        .map(Path::toString)
                                                        .toList()))
                        + (manifest.secured()
                                ? "\nThe cluster was secured: add --etc with its configuration directory, or --secure"
                                : "")
                        + "\n" + RETENTION_WARNING,
                fields);
    }

    private static String complete(Object... arguments) throws IOException {
        try (URLClassLoader loader = ClusterRecover.brokerClasses()) {
            return (String) ((Callable<?>)
                            loader.loadClass(COMMAND).getConstructors()[0].newInstance(arguments))
                    .call();
        } catch (ReflectiveOperationException e) {
            throw new IOException(COMMAND + " cannot be loaded: " + e + "; unpack the distribution again", e);
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("cannot restore the metadata: " + e.getMessage(), e);
        }
    }
}
