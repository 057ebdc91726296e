package io.millrace.cli;

import io.millrace.api.broker.BackupReader;
import io.millrace.api.broker.PlatformTopics;
import io.millrace.backup.Generation;
import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import io.millrace.cli.backup.RemoteLogs;
import io.millrace.cli.backup.TopicRestore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code millrace restore --topic}. */
final class RestoreTopic {

    /** The options that need {@code --topic}. */
    static final List<String> OPTIONS = List.of("--as", "--config", "--url", "--user", "--ca");

    private static final Set<String> BROKER_TOPICS =
            Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");

    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Restore only this topic, into the running cluster of --data or --url.")
    private String topic;

    @Option(names = "--as", paramLabel = "NAME", description = "The name of the restored topic, which must not exist.")
    private String newName;

    @Option(
            names = "--config",
            paramLabel = "KEY=VALUE",
            description = "A setting of the restored topic, instead of the one in the backup.")
    private Map<String, String> overrides = new HashMap<>();

    @Option(names = "--url", paramLabel = "URL", description = "REST address of a node (default: $$MILLRACE_URL).")
    private String url;

    @Option(
            names = "--user",
            paramLabel = "NAME:PASSWORD",
            description = "Credentials for --url (default: $$MILLRACE_USER).")
    private String user;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "CA certificate to trust, in PEM format (default: $$MILLRACE_CA).")
    private String authority;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    boolean isRequested() {
        return topic != null;
    }

    /** @param data null if it is not given */
    int run(Repository backup, Generation generation, RemoteLogs remotes, Path data, Output output)
            throws IOException, InterruptedException {
        if (BROKER_TOPICS.contains(topic) || PlatformTopics.BUILT_IN.contains(topic)) {
            throw new IOException("topic " + topic + " is internal; only a restore of the whole cluster has it");
        }
        BackupReader reader = BrokerClasses.backupReader();
        Manifest manifest = backup.manifest(generation);
        BackupReader.Topic original = reader.topic(backup.read(manifest.metadata(), "the metadata"), topic)
                .filter(BackupReader.Topic::isComplete)
                .orElseThrow(() -> new IOException("the generation of " + generation.time() + " has no complete topic "
                        + topic + "; choose another with --at, see 'millrace backup --list'"));
        String name = newName == null ? topic : newName;
        Map<String, String> config = new TreeMap<>(original.config());
        String retentionNote = liftRetention(config, name);
        config.putAll(Topics.withoutUnits(spec.commandLine(), overrides));
        Map<String, Object> request = new LinkedHashMap<>();
        request.put("topic", name);
        request.put(
                "source",
                "topic " + topic + " of cluster " + generation.clusterId() + " (--at " + generation.time() + ")");
        request.put("partitions", original.partitions());
        original.replicationFactor().ifPresent(factor -> request.put("replication_factor", factor));
        request.put("config", config);

        RestImport destination =
                RestImport.begin(RestTarget.of(data, url, user, authority).rest(), request);
        try {
            new TopicRestore(backup, generation.clusterId(), manifest, reader, remotes).copy(topic, destination);
            destination.complete();
        } catch (IOException e) {
            throw new IOException(
                    "topic " + name + " is incomplete: " + e.getMessage()
                            + "; to continue, repeat the command with --at " + generation.time()
                            + "; to start over, delete the topic",
                    e);
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("topic", name);
        fields.put("cluster_id", generation.clusterId());
        fields.put("time", generation.time());
        fields.put("partitions", original.partitions());
        fields.put("config", config);
        return output.printResult(
                "Restored topic " + topic + (name.equals(topic) ? "" : " as " + name) + " from cluster "
                        + generation.clusterId() + " as of " + generation.time() + ", " + original.partitions()
                        + " partitions" + retentionNote,
                fields);
    }

    /**
     * Retention goes by the records' timestamps, so it could delete them within minutes.
     *
     * @return what to tell the user
     */
    private String liftRetention(Map<String, String> config, String name) {
        String policy = overrides.getOrDefault("cleanup.policy", config.getOrDefault("cleanup.policy", "delete"));
        List<String> changes = new ArrayList<>();
        for (String setting : List.of("retention.ms", "retention.bytes")) {
            if (policy.contains("delete") && !overrides.containsKey(setting)) {
                String before = config.put(setting, "-1");
                if (!"-1".equals(before)) {
                    changes.add(setting + "=-1 (was " + (before == null ? "the default" : before) + ")");
                }
            }
        }
        return changes.isEmpty()
                ? ""
                : "\nSo that retention does not delete the restored records, the topic has "
                        + String.join(" and ", changes) + "; change that with 'millrace topic alter " + name + "'";
    }
}
