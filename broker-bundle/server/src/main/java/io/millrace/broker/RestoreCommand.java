package io.millrace.broker;

import io.millrace.broker.cluster.Formation;
import io.millrace.broker.log.LogDirRegistry;
import io.millrace.broker.log.RestoredLogs;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.settings.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
 * @param secured whether the node must refuse to start without authentication
 */
public record RestoreCommand(
        Path data, int nodeId, byte[] metadata, List<Path> logDirs, Map<Path, List<Long>> offsets, boolean secured)
        implements Callable<String> {

    @Override
    public String call() throws IOException {
        List<MetadataRecord> records = MetadataCodec.records(metadata);
        ClusterImage image = ClusterImage.EMPTY.with(records);
        for (Map.Entry<Path, List<Long>> partition : offsets.entrySet()) {
            String name = partition.getKey().getFileName().toString();
            Uuid topicId = image.topic(name.substring(0, name.lastIndexOf('-')))
                    .orElseThrow(() -> new IOException("the backup's metadata lacks the topic of partition " + name))
                    .id();
            RestoredLogs.complete(
                    partition.getKey(),
                    topicId,
                    partition.getValue().getFirst(),
                    partition.getValue().getLast());
        }
        String clusterId = Uuid.randomUuid().toString();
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
        return clusterId;
    }
}
