package io.millrace.broker.metadata;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The image of a node that is alone, and the journal that holds what it is made of. */
final class RecordedImage implements Images {

    private static final Logger LOG = LoggerFactory.getLogger(RecordedImage.class);

    private final MetadataJournal journal;
    private final Listener follower;
    private volatile ClusterImage image = ClusterImage.EMPTY;
    /** In force but not in the journal yet; null if there is nothing. */
    private MetadataRecord owed;

    RecordedImage(MetadataJournal journal, Listener follower) {
        this.journal = journal;
        this.follower = follower;
    }

    @Override
    public ClusterImage image() {
        return image;
    }

    /**
     * To be called first.
     *
     * @return ids of the topics that the journal tells to be deleted
     */
    Set<Uuid> replay() {
        List<MetadataRecord> records = journal.replay();
        Set<Uuid> deleted = new HashSet<>();
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.TopicDeleted deletion) {
                deleted.add(deletion.id());
            }
        }
        image = ClusterImage.EMPTY.with(records);
        return deleted;
    }

    @Override
    public void commit(ClusterImage decidedBy, List<MetadataRecord> records) {
        if (decidedBy != image) {
            throw new ImageChangedException();
        }
        record(records);
        follower.onChange(decidedBy, image, records);
    }

    private void record(List<MetadataRecord> records) {
        ClusterImage next = image.with(records);
        journal.append(owed == null ? records : Stream.concat(Stream.of(owed), records.stream()).toList());
        owed = null;
        image = next;
        journal.compact(next);
    }

    /**
     * Puts a record in force for which there may be no space: then the journal gets it with the next one, or by {@link #settle}.
     *
     * @return whether it is recorded
     */
    boolean commitOrOwe(MetadataRecord record) {
        try {
            record(List.of(record));
            return true;
        } catch (JournalFullException full) {
            LOG.error("{}; this start will be recorded once there is free space", full.getMessage());
            image = image.with(record);
            owed = record;
            return false;
        }
    }

    /** Records what is owed, if there is space by now. */
    void settle() {
        try {
            if (owed != null) {
                journal.append(List.of(owed));
                owed = null;
            }
        } catch (JournalFullException stillFull) {
            LOG.warn("{}", stillFull.getMessage());
        }
    }

    @Override
    public void close() {
        journal.close();
    }
}
