package io.millrace.broker.log;

import io.millrace.broker.log.LogRecovery.Known;
import io.millrace.broker.log.LogRecovery.Left;
import io.millrace.broker.log.file.ClosedLog;
import io.millrace.broker.log.file.ClosedLogs;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.FolderMove;
import io.millrace.broker.log.file.OffsetCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What is in a log folder, by Kafka's names: folders of partitions, those on their way in or out, and what tells a start how the last stop went. */
final class LogDirFiles {

    private static final Logger LOG = LoggerFactory.getLogger(LogDirFiles.class);
    private static final String CLEAN = ".kafka_cleanshutdown";
    private static final String RECOVERY_POINTS = "recovery-point-offset-checkpoint";
    /** Where Kafka keeps which records were deleted from the beginning of a log; here that is in the log's own folder. */
    private static final String START_OFFSETS = "log-start-offset-checkpoint";
    private static final String DELETED = "-delete";
    private static final String STRAY = "-stray";
    /** A partition on its way to this folder, as Kafka calls it. */
    private static final String FUTURE = "-future";
    private static final Pattern PARTITION = Pattern.compile(".+-\\d{1,9}");

    private final Path path;

    LogDirFiles(Path path) {
        this.path = path;
    }

    /**
     * What a start finds.
     *
     * @param clean          whether the folder was closed in order
     * @param closedAt       when that was; null if it was not
     * @param recoveryPoints by partition
     * @param closed         logs that were closed in order; none if there is no such list
     * @param partitions     folders of logs
     * @param arriving       copies of partitions that were on their way here, unfinished
     */
    record Found(boolean clean, FileTime closedAt, Map<TopicPartition, Long> recoveryPoints, Optional<Map<TopicPartition, ClosedLog>> closed,
                 List<PartitionFolder> partitions, Map<TopicPartition, Path> arriving) {

        /** The partitions that may have had records here when the node ran last, as far as the checkpoints tell. */
        Set<TopicPartition> expected() {
            Set<TopicPartition> expected = new HashSet<>();
            recoveryPoints.forEach((partition, offset) -> {
                // While a log's records are durable only in the journal, its recovery point stays at 0.
                boolean wasClosed = clean && closed.map(logs -> logs.containsKey(partition)).orElse(true);
                if (offset > 0 || !wasClosed) {
                    expected.add(partition);
                }
            });
            return expected;
        }

        Known known(TopicPartition partition, PartitionFolder files) throws IOException {
            long recoveryPoint = recoveryPoints.getOrDefault(partition, 0L);
            if (clean && closed.isEmpty()) {
                // Kafka closed the folder, and all logs in it.
                return new Known(Left.CLOSED_BY_OTHERS, recoveryPoint, files.startOffset(), null);
            }
            ClosedLog noted = clean ? closed.get().get(partition) : null;
            if (noted == null) {
                return new Known(Left.CRASHED, recoveryPoint, files.startOffset(), null);
            }
            boolean touched = Files.getLastModifiedTime(files.path()).compareTo(closedAt) > 0;
            if (noted.isEndKnown() ? noted.isReplaced(files.log(noted.lastSegment())) : touched) {
                LOG.info("{}: the files have changed since the node stopped; rescanning the log", files.path());
                return new Known(Left.REPLACED, 0, files.startOffset(), null, noted.endOffset());
            }
            boolean trusted = noted.isEndKnown() && !touched;
            return new Known(trusted ? Left.CLOSED : Left.CLOSED_BY_OTHERS, recoveryPoint, files.startOffset(), trusted ? noted : null, noted.endOffset());
        }
    }

    /** Looks what is there, and finishes what was being deleted. */
    Found look() throws IOException {
        Path marker = path.resolve(CLEAN);
        FileTime closedAt = Files.exists(marker) ? Files.getLastModifiedTime(marker) : null;
        boolean clean = Files.deleteIfExists(marker);
        Map<TopicPartition, Long> recoveryPoints = recoveryPoints().read();
        Optional<Map<TopicPartition, ClosedLog>> closed = clean ? closedLogs().read() : Optional.empty();
        closedLogs().delete();
        Found found = new Found(clean, closedAt, recoveryPoints, closed, new ArrayList<>(), new HashMap<>());
        List<Path> folders = new ArrayList<>();
        try (var all = Files.newDirectoryStream(path)) {
            all.forEach(folders::add);
        }
        for (Path each : folders) {
            String name = each.getFileName().toString();
            if (name.endsWith(DELETED)) {
                removeTree(each);
            } else if (name.endsWith(STRAY)) {
                LOG.warn("{} was set aside by an earlier start and is ignored", each);
            } else if (name.endsWith(FUTURE) && name.indexOf('.') > 0) {
                found.arriving.put(partitionOf(name.substring(0, name.lastIndexOf('.'))), each);
            } else if (PARTITION.matcher(name).matches() && isLog(new PartitionFolder(each), recoveryPoints)) {
                found.partitions.add(new PartitionFolder(each));
            }
        }
        takeStartOffsets(found);
        return found;
    }

    /** Without its metadata file, a directory is left from an interrupted creation, unless the checkpoint lists it. */
    private static boolean isLog(PartitionFolder files, Map<TopicPartition, Long> recoveryPoints) throws IOException {
        return files.isPartition() || (recoveryPoints.containsKey(partitionOf(files.path().getFileName().toString()))
                && Files.isDirectory(files.path()) && files.hasSegments());
    }

    /** What Kafka deleted stays deleted: notes it where the log's other files are. */
    private void takeStartOffsets(Found found) throws IOException {
        OffsetCheckpoint kafkas = new OffsetCheckpoint(path.resolve(START_OFFSETS));
        Map<TopicPartition, Long> starts = kafkas.read();
        for (PartitionFolder files : starts.isEmpty() ? List.<PartitionFolder>of() : found.partitions) {
            TopicPartition partition = partitionOf(files.path().getFileName().toString());
            long start = starts.getOrDefault(partition, 0L);
            ClosedLog noted = found.closed.orElse(Map.of()).get(partition);
            // What the last stop wrote is of the files that were there then.
            if (start > files.startOffset() && (noted == null || noted.startOffset() != start)) {
                files.writeStartOffset(start);
            }
        }
        Files.deleteIfExists(kafkas.file());
    }

    /** The folder was closed in order, and these logs were. Durable on return. */
    void markClean(Map<TopicPartition, ClosedLog> closed) throws IOException {
        Map<TopicPartition, Long> starts = new HashMap<>();
        closed.forEach((partition, log) -> {
            if (log.startOffset() > 0) {
                starts.put(partition, log.startOffset());
            }
        });
        if (!starts.isEmpty()) {
            new OffsetCheckpoint(path.resolve(START_OFFSETS)).write(starts);
        }
        closedLogs().write(closed);
        DurableFile.replace(path.resolve(CLEAN), "{\"version\":0,\"brokerEpoch\":-1}");
    }

    static TopicPartition partitionOf(String folderName) {
        int dash = folderName.lastIndexOf('-');
        return new TopicPartition(folderName.substring(0, dash), Integer.parseInt(folderName.substring(dash + 1)));
    }

    OffsetCheckpoint recoveryPoints() {
        return new OffsetCheckpoint(path.resolve(RECOVERY_POINTS));
    }

    private ClosedLogs closedLogs() {
        return new ClosedLogs(path);
    }

    /** Makes the folder of an empty log. Durable once the log was opened and {@link #add} has returned. */
    PartitionFolder make(TopicPartition partition, Uuid topicId) throws IOException {
        PartitionFolder files = new PartitionFolder(path.resolve(partition.toString()));
        if (files.isPartition() && isOfAnother(files, topicId)) {
            LOG.warn("{} belongs to a deleted topic; set aside as {}", files.path(), setAside(files.path(), partition));
        }
        Files.createDirectories(files.path());
        files.writeTopicId(topicId);
        return files;
    }

    private static boolean isOfAnother(PartitionFolder files, Uuid topicId) {
        try {
            return !files.topicId().equals(topicId);
        } catch (IOException damaged) {
            LOG.warn("{}; assuming topic ID {}, the topic of the same name", damaged.getMessage(), topicId);
            return false;
        }
    }

    Path futureOf(TopicPartition partition) {
        return path.resolve(partition + "." + Uuid.randomUuid() + FUTURE);
    }

    /** Takes a log's folder away, durably on return; what is in it stays. @return the folder's new name */
    Path markDeleted(Path folder, TopicPartition partition) throws IOException {
        return rename(folder, partition, DELETED);
    }

    /** Keeps the files for somebody to look at. @return the folder's new name, durable */
    Path setAside(Path folder, TopicPartition partition) throws IOException {
        return rename(folder, partition, STRAY);
    }

    private Path rename(Path folder, TopicPartition partition, String suffix) throws IOException {
        Path renamed = path.resolve(partition + "." + Uuid.randomUuid() + suffix);
        FolderMove.rename(folder, renamed, PartitionFolder.METADATA);
        return renamed;
    }

    static void removeTree(Path root) throws IOException {
        removeFiles(root);
        Files.deleteIfExists(root);
    }

    static void removeFiles(Path root) throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.deleteIfExists(file);
            }
        }
    }
}
