package io.millrace.broker;

import io.millrace.api.broker.BackupReader.RemoteLog;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.backup.Parallel;
import io.millrace.broker.backup.ReferencedLog;
import io.millrace.broker.cluster.Formation;
import io.millrace.broker.config.TierKeys;
import io.millrace.broker.log.LogDirRegistry;
import io.millrace.broker.log.RestoredLogs;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.settings.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.Callable;
import org.apache.kafka.common.Uuid;

/**
 * The last step of {@code millrace restore}: makes restored segments and metadata the data of a single node in a new
 * cluster, and returns the cluster's id. The launcher loads this class by name.
 *
 * @param data the broker's data directory
 * @param offsets the start and end offset of each partition, by its directory
 * @param remotes the remote segments of tiered partitions, by the name of their directory
 * @param allowsMissing whether remote segments may be missing
 * @param secured whether the node must refuse to start without authentication
 */
public record RestoreCommand(
        Path data,
        int nodeId,
        byte[] metadata,
        List<Path> logDirs,
        Map<Path, List<Long>> offsets,
        Map<String, RemoteLog> remotes,
        boolean allowsMissing,
        boolean secured)
        implements Callable<String> {

    @Override
    public String call() throws IOException {
        String clusterId = Uuid.randomUuid().toString();
        try {
            restore(clusterId);
            return clusterId;
        } catch (IOException | RuntimeException e) {
            try {
                deleteCopies(clusterId);
            } catch (IOException unreachable) {
                e.addSuppressed(unreachable);
            }
            throw e;
        }
    }

    private void deleteCopies(String clusterId) throws IOException {
        for (ObjectStore store :
                remotes.values().stream().map(RemoteLog::store).distinct().toList()) {
            Parallel.forEach(store.list(clusterId + "/"), object -> store.delete(object.key()));
        }
    }

    private void restore(String clusterId) throws IOException {
        List<MetadataRecord> records = new ArrayList<>(MetadataCodec.records(metadata));
        ClusterImage image = ClusterImage.EMPTY.with(records);
        for (TopicImage topic : image.topics()) {
            if (TierKeys.isEnabled(topic.config())) {
                records.add(TieredTopics.topicRecord(topic.id(), 0));
            }
        }
        for (Map.Entry<Path, List<Long>> partition : offsets.entrySet()) {
            String name = partition.getKey().getFileName().toString();
            Uuid topicId = image.topic(name.substring(0, name.lastIndexOf('-')))
                    .orElseThrow(() -> new IOException("the backup's metadata lacks the topic of partition " + name))
                    .id();
            if (remotes.containsKey(name)) {
                ReferencedLog remote = ReferencedLog.of(remotes.get(name));
                remote.copyTo(clusterId, allowsMissing);
                RestoredLogs.continueRemote(
                        partition.getKey(),
                        remote.endState(),
                        partition.getValue().getLast());
                records.add(TieredTopics.manifestRecord(topicId, remote.keys().partition(), 0));
            }
            RestoredLogs.complete(
                    partition.getKey(),
                    topicId,
                    partition.getValue().getFirst(),
                    partition.getValue().getLast());
        }
        try (DataFolder directory =
                DataFolder.open(data, OptionalInt.empty(), () -> new DataFolder.Identity(clusterId, nodeId, false))) {
            Files.createFile(Formation.restoredMarker(data));
            if (secured) {
                SecuredMarker.write(data);
            }
            RestoredLogs.register(LogDirRegistry.open(clusterId, nodeId, directory.logDirRegistry()), logDirs);
            ClusterMetadata.createJournal(directory.metadataJournal(), records);
            DurableFile.syncFolder(data);
        }
    }
}
