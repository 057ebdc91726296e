package io.millrace.cli;

import io.millrace.api.broker.BackupReader;
import io.millrace.api.objects.ObjectStore;
import io.millrace.backup.Generation;
import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import io.millrace.cli.backup.BackupTime;
import io.millrace.cli.backup.RemoteLogs;
import io.millrace.cli.backup.RestoreRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

@Command(
        name = "restore",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Create the first node of a new cluster from a backup, with the same offsets.",
            "Start that node afterwards, and add further nodes with --join.",
            "With --topic, restore one topic into a running cluster instead."
        })
final class Restore implements Callable<Integer> {

    private static final String COMMAND = "io.millrace.broker.RestoreCommand";
    private static final String RETENTION_WARNING = "Retention applies to the restored records: soon after the start,"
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
            description =
                    "New or empty data directory; with --topic, that of a running node (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(
            names = "--log-dirs",
            paramLabel = "DIR",
            split = ",",
            description = "New or empty log directories, if the node is going to have log.dirs set.")
    private List<Path> logDirs = List.of();

    @Option(names = "--node-id", paramLabel = "ID", description = "The id of the node (default: 1).")
    private int nodeId = 1;

    @Option(
            names = "--allow-missing-segments",
            description = "Restore although remote segments of tiered topics are lost. The new cluster reports them.")
    private boolean allowsMissing;

    @Mixin
    private RestoreTopic topic;

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (String option : topic.isRequested()
                ? List.of("--log-dirs", "--node-id", "--allow-missing-segments")
                : RestoreTopic.OPTIONS) {
            if (spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new ParameterException(
                        spec.commandLine(),
                        option + (topic.isRequested() ? " does not apply to" : " requires") + " --topic");
            }
        }
        if (nodeId < 0) {
            throw new IOException("--node-id " + nodeId + " is negative; node ids begin at 0");
        }
        Optional<Instant> time = Optional.ofNullable(at).map(BackupTime::parse);
        try (ObjectStore store = location.openExisting()) {
            Repository backup = location.repository(store);
            Generation generation = backup.catalog().select(time, Optional.ofNullable(cluster));
            try (RemoteLogs remotes = location.remoteLogs(backup)) {
                return topic.isRequested()
                        ? topic.run(backup, generation, remotes, data, output)
                        : restore(backup, generation, remotes);
            } catch (IOException e) {
                throw backup.explain(e, generation);
            }
        }
    }

    private int restore(Repository backup, Generation generation, RemoteLogs remotes) throws IOException {
        Manifest manifest = backup.manifest(generation);
        Path target = Target.folder(data);
        List<Path> directories = logDirs.stream()
                .map(directory -> directory.toAbsolutePath().normalize())
                .distinct()
                .toList();
        Map<String, BackupReader.RemoteLog> tiered = new HashMap<>();
        for (Manifest.Log log : manifest.logs()) {
            remotes.of(generation.clusterId(), log)
                    .ifPresent(remote -> tiered.put(log.topic() + "-" + log.partition(), remote));
        }
        Optional<String> store =
                tiered.values().stream().findAny().map(remote -> remote.store().url());
        String clusterId = new RestoreRun(backup, target, directories)
                .run(
                        manifest,
                        (metadata, used, offsets) -> complete(
                                target.resolve("broker"),
                                nodeId,
                                metadata,
                                used,
                                offsets,
                                tiered,
                                allowsMissing,
                                manifest.secured()));
        Map<String, Object> fields = Backup.fields(generation);
        fields.put("new_cluster_id", clusterId);
        store.ifPresent(url -> fields.put("remote_storage_url", url));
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
                        + store.map(url -> " --set remote.storage.url=" + url
                                        + "\nAll nodes need that setting: the remote segments were copied to " + url
                                        + "/"
                                        + clusterId)
                                .orElse("")
                        + (manifest.secured()
                                ? "\nThe cluster was secured: add --etc with its configuration directory, or --secure"
                                : "")
                        + "\n" + RETENTION_WARNING,
                fields);
    }

    private static String complete(Object... arguments) throws IOException {
        try {
            return (String) ((Callable<?>) BrokerClasses.create(COMMAND, arguments)).call();
        } catch (IOException e) {
            throw e;
        } catch (Exception e) {
            throw new IOException("cannot restore the metadata: " + e.getMessage(), e);
        }
    }
}
