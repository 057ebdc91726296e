package io.millrace.broker.log.journal;

import io.millrace.broker.log.journal.FrameReader.Frame;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** The entries that earlier runs left in a log directory's journal, with all truncations applied. Immutable. */
public final class JournalReplay {

    private record Partition(Uuid topicId, int index) {}

    private record FileFrames(long number, List<Frame> frames) {

        long generation() {
            return frames.isEmpty() ? -1 : frames.getFirst().generation();
        }
    }

    private final JournalDirectory directory;
    private final List<Long> oldestFirst = new ArrayList<>();
    private final Map<Partition, List<JournalEntry>> entries = new HashMap<>();
    private final List<String> defects = new ArrayList<>();

    private JournalReplay(JournalDirectory directory, List<FileFrames> files) throws IOException {
        this.directory = directory;
        // After a rollback, an earlier release has replayed and deleted the files, but left their markers.
        boolean areMarkersStale = !files.isEmpty() && isOfEarlierRelease(files.getLast());
        for (FileFrames file : files) {
            oldestFirst.add(file.number());
            file.frames().forEach(frame -> frame.entries().forEach(this::apply));
            boolean exists = directory.exists(file.number());
            if (!exists && !areMarkersStale) {
                defects.add(directory.file(file.number()) + " is missing");
            } else if (exists && lacksFrames(file)) {
                defects.add(directory.file(file.number()) + " is damaged");
            } else if (exists && directory.contradictsMarker(file.number())) {
                defects.add(directory.file(file.number()) + " is damaged or has a damaged marker");
            }
        }
    }

    /** Reads all of the journal's files, if there are any. */
    public static JournalReplay read(Path logDirectory) throws IOException {
        JournalDirectory directory = new JournalDirectory(logDirectory);
        List<FileFrames> files = new ArrayList<>();
        for (long number : directory.list()) {
            files.add(new FileFrames(number, directory.exists(number) ? frames(directory.file(number)) : List.of()));
        }
        files.sort(Comparator.comparingLong(FileFrames::generation));
        return new JournalReplay(directory, files);
    }

    private static List<Frame> frames(Path file) throws IOException {
        List<Frame> frames = new ArrayList<>();
        try (FrameReader reader = new FrameReader(file)) {
            for (Optional<Frame> frame = reader.next(); frame.isPresent(); frame = reader.next()) {
                frames.add(frame.get());
            }
        }
        return frames;
    }

    private void apply(JournalEntry entry) {
        List<JournalEntry> log =
                entries.computeIfAbsent(new Partition(entry.topicId(), entry.partition()), _ -> new ArrayList<>());
        if (entry.isTruncation()) {
            log.removeIf(earlier -> earlier.baseOffset() >= entry.endOffset());
            log.replaceAll(earlier -> earlier.truncatedTo(entry.endOffset()));
        } else {
            log.add(entry);
        }
    }

    private static boolean isOfEarlierRelease(FileFrames file) {
        return file.frames().stream()
                .anyMatch(frame -> frame.sequence() == 0 && !frame.entries().isEmpty());
    }

    /** A frame is written only once the one before it is durable, so a crash leaves no gap. */
    private boolean lacksFrames(FileFrames file) {
        List<Frame> frames = file.frames();
        boolean hasMarker = directory.isExpected(file.number());
        if (frames.isEmpty()) {
            return hasMarker;
        }
        // With a marker, frame 0 has no entries, and a power failure may tear it while the file is recycled.
        long first = hasMarker ? Math.min(1, frames.getFirst().sequence()) : 0;
        return frames.size() <= frames.getLast().sequence() - first;
    }

    /** Returns a log's entries in the order in which they were written. */
    public List<JournalEntry> of(Uuid topicId, int partition) {
        return entries.getOrDefault(new Partition(topicId, partition), List.of());
    }

    /** Describes the files that are missing or damaged. Damage to a file's last frames looks like a crash, and is not listed. */
    public List<String> defects() {
        return List.copyOf(defects);
    }

    /** Deletes the files once the segments have their records. The oldest goes first, as later ones may truncate it. */
    public void delete() throws IOException {
        for (long number : oldestFirst) {
            directory.delete(number);
        }
    }
}
