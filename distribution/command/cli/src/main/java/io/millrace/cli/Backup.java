package io.millrace.cli;

import io.millrace.backup.Manifest;
import io.millrace.cli.backup.BackupDirectory;
import io.millrace.cli.backup.BackupRun;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Back up a running node or cluster.",
            "A later backup to the same directory copies only what is new, and replaces the previous one when it is"
                    + " complete."
        })
final class Backup implements Callable<Integer> {

    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(2);

    @Parameters(paramLabel = "DIR", description = "A new or empty directory, or one with a backup of this cluster.")
    private Path path;

    @Option(names = "--verify", description = "Only check all checksums of the backup in DIR. Needs no running node.")
    private boolean verify;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        BackupDirectory directory = new BackupDirectory(path.toAbsolutePath().normalize());
        if (verify) {
            Manifest manifest = directory.verify();
            return output.printResult("The backup is intact: " + describe(manifest), fields(manifest));
        }
        BackupRun run =
                new BackupRun(directory, new RestBackupSource(target.rest()), RETRY_BACKOFF, System.err::println);
        Manifest manifest = run.run();
        Map<String, Object> fields = fields(manifest);
        fields.put("copied_bytes", run.copiedBytes());
        return output.printResult("Backed up " + describe(manifest) + "; copied " + size(run.copiedBytes()), fields);
    }

    static String describe(Manifest manifest) {
        return "cluster " + manifest.clusterId() + " as of " + manifest.time() + ", "
                + manifest.logs().size() + " partitions, " + size(manifest.bytes());
    }

    static Map<String, Object> fields(Manifest manifest) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("cluster_id", manifest.clusterId());
        fields.put("time", manifest.time());
        fields.put("partitions", manifest.logs().size());
        fields.put("bytes", manifest.bytes());
        return fields;
    }

    private static String size(long bytes) {
        return bytes < 1 << 20 ? bytes + " bytes" : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }
}
