package io.millrace.cli;

import io.millrace.api.broker.BackupReader;
import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.backup.BackupRun;
import io.millrace.backup.Catalog;
import io.millrace.backup.Generation;
import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import io.millrace.backup.Retention;
import io.millrace.backup.Source;
import io.millrace.cli.backup.DirectoryLock;
import io.millrace.cli.backup.RemoteLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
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
        name = "backup",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Back up a running node or cluster.",
            "A later backup to the same place copies only what is new. It replaces the previous one when it is"
                    + " complete, unless --keep has been given."
        })
final class Backup implements Callable<Integer> {

    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(2);
    private static final int THREADS = 4;

    @Mixin
    private BackupLocation location;

    @Option(
            names = "--keep",
            paramLabel = "PERIOD",
            description = "Keep older generations this long, such as 30d or 12h; 0 keeps only the newest. The backup"
                    + " remembers it for later runs.")
    private String keep;

    @Option(names = "--list", description = "Only list the generations. Needs no running node.")
    private boolean list;

    @Option(names = "--verify", description = "Only check all checksums of all generations. Needs no running node.")
    private boolean verify;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if ((list && verify) || ((list || verify) && keep != null)) {
            throw new ParameterException(spec.commandLine(), "give only one of --keep, --list and --verify");
        }
        if (location.namesRemoteStorage() && !verify) {
            throw new ParameterException(spec.commandLine(), "--remote-storage requires --verify");
        }
        if (!list && !verify) {
            return backUp();
        }
        try (ObjectStore store = location.openExisting()) {
            Repository repository = location.repository(store);
            if (list) {
                return list(repository.catalog());
            }
            return print("The backup is intact: ", repository, verify(repository), "", Map.of());
        }
    }

    private Catalog verify(Repository repository) throws IOException {
        BackupReader reader = BrokerClasses.backupReader();
        try (RemoteLogs remotes = location.remoteLogs(repository)) {
            return repository.verify(
                    (clusterId, log) -> reader.verify(remotes.of(clusterId, log).orElseThrow()));
        }
    }

    private int backUp() throws IOException, InterruptedException {
        BackupRun.Options options = new BackupRun.Options(
                period(), false, THREADS, RETRY_BACKOFF, InstantSource.system(), System.err::println);
        Source source = new RestBackupSource(target.rest());
        try (ObjectStore store = location.open()) {
            Repository repository = location.repository(store);
            Optional<Path> directory = BackupLocation.directory(store);
            if (directory.isEmpty()) {
                ObjectStores.check(store);
            }
            try (Closeable _ = directory.isPresent() ? DirectoryLock.acquire(directory.orElseThrow()) : null) {
                BackupRun.Result result = new BackupRun(repository, source, options).run();
                result.cleanupFailure().ifPresent(failure -> System.err.println("warning: " + failure));
                long copied = result.copiedBytes();
                return print(
                        "Backed up ",
                        repository,
                        result.catalog(),
                        "; copied " + size(copied),
                        Map.of("copied_bytes", copied));
            }
        }
    }

    private Optional<Duration> period() {
        try {
            return Optional.ofNullable(keep).map(Retention::parse);
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), "--keep " + e.getMessage());
        }
    }

    private int print(String before, Repository repository, Catalog catalog, String after, Map<String, Object> more)
            throws IOException {
        Generation newest = catalog.generations().getLast();
        String message = before + describe(newest) + after;
        Map<String, Object> fields = fields(newest);
        fields.putAll(more);
        if (catalog.keep().isPositive()) {
            fields.put("generations", catalog.generations().size());
            fields.put("keep", Retention.format(catalog.keep()));
            message += "\nGenerations: " + catalog.generations().size() + ", the first as of "
                    + catalog.generations().getFirst().time() + "; kept for " + Retention.format(catalog.keep());
        }
        Optional<String> store = remoteStorage(repository, newest);
        if (store.isPresent()) {
            fields.put("remote_storage_url", store.orElseThrow());
            message += "\nThe backup refers to the remote segments of tiered topics in " + store.orElseThrow()
                    + ". It needs that store for a restore"
                    + (location.hasKey() ? ", and its key does not encrypt them." : ".");
        }
        return output.printResult(message, fields);
    }

    private static Optional<String> remoteStorage(Repository repository, Generation generation) throws IOException {
        Manifest manifest;
        try {
            manifest = repository.manifest(generation);
        } catch (IOException e) {
            // A schedule may have replaced the generation already.
            manifest = repository.manifest(repository.catalog().generations().getLast());
        }
        return manifest.logs().stream()
                .flatMap(log -> log.remote().stream())
                .map(Manifest.Remote::url)
                .findAny();
    }

    private int list(Catalog catalog) {
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Generation generation : catalog.generations()) {
            rows.add(fields(generation));
            rows.getLast().put("unchanged_until", generation.confirmed());
        }
        return output.printTable(rows, "time", "unchanged_until", "cluster_id", "partitions", "bytes");
    }

    static String describe(Generation generation) {
        return "cluster " + generation.clusterId() + " as of " + generation.time() + ", " + generation.partitions()
                + " partitions, " + size(generation.bytes());
    }

    static Map<String, Object> fields(Generation generation) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster_id", generation.clusterId());
        fields.put("time", generation.time());
        fields.put("partitions", generation.partitions());
        fields.put("bytes", generation.bytes());
        return fields;
    }

    private static String size(long bytes) {
        return bytes < 1 << 20 ? bytes + " bytes" : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }
}
