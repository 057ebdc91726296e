package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.cluster.ReplicatedMetadata.Replayed;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.TopicImage;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.junit.jupiter.api.Test;

class ReplicatedMetadataTest {

    private static final Uuid SEEN = new Uuid(1, 1);
    private static final Uuid MISSED = new Uuid(1, 2);
    private static final Uuid RETAINED = new Uuid(1, 3);
    private static final Uuid LATER = new Uuid(1, 4);

    private final ReplicatedMetadata images = new ReplicatedMetadata((_, _, _) -> {}, (_, _, _) -> {});
    private long index;

    private void apply(MetadataRecord... records) {
        assertThat(images.apply(++index, MetadataCodec.encode(images.current().version(), List.of(records))))
                .isTrue();
    }

    private static MetadataRecord created(Uuid id) {
        return new MetadataRecord.TopicCreated(id, "topic-" + id, 1, 0, Map.of());
    }

    @Test
    void aNodeThatWasDownLearnsWhichOfItsTopicsWereDeleted() {
        apply(created(SEEN), created(MISSED), created(RETAINED), created(LATER));
        apply(new MetadataRecord.TopicDeleted(SEEN));
        // The other nodes have compacted the entries that this node needs, so it installs a snapshot.
        ReplicatedMetadata others = new ReplicatedMetadata((_, _, _) -> {}, (_, _, _) -> {});
        index = 10;
        others.apply(index, MetadataCodec.encode(0, List.of(created(RETAINED), created(LATER))));
        images.restore(index, others.snapshot());
        Replayed replayed = images.endReplay();
        apply(new MetadataRecord.TopicDeleted(LATER));
        assertThat(replayed.deleted())
                .as("later deletions are published as changes")
                .isEqualTo(Set.of(SEEN, MISSED));
    }

    @Test
    void imagesOfTheReplayAreNotRetained() {
        apply(created(SEEN));
        WeakReference<ClusterImage> replaced = new WeakReference<>(images.image());
        apply(created(RETAINED));
        System.gc();
        assertThat(replaced.get()).isNull();
    }

    @Test
    void aRecordOfALaterReleaseStopsTheNodeInsteadOfBeingSkipped() {
        byte[] entry = MetadataCodec.encode(0, List.of(created(SEEN)));
        // After the image's version, the number of records and the record's type.
        int layoutVersion = Long.BYTES + Integer.BYTES + 1;
        entry[layoutVersion] = 100;
        assertThatThrownBy(() -> images.apply(1, entry)).hasMessageContaining("later release");
        assertThatThrownBy(images::requireReadable).hasMessageContaining("later release");
    }

    @Test
    void aChangeThatFailsToApplyIsRetriedWithoutBlockingLaterOnes() throws Exception {
        BlockingQueue<Set<String>> published = new LinkedBlockingQueue<>();
        AtomicBoolean isFull = new AtomicBoolean(true);
        ReplicatedMetadata metadata = new ReplicatedMetadata(
                (before, after, records) -> {
                    if (after.topic(SEEN).isPresent() && before.topic(SEEN).isEmpty() && isFull.get()) {
                        throw new KafkaStorageException("the disk is full");
                    }
                    published.add(after.topics().stream()
                            .filter(topic -> before.topic(topic.id()).isEmpty())
                            .map(TopicImage::name)
                            .collect(Collectors.toSet()));
                },
                (_, _, _) -> {});
        metadata.startPublishing(metadata.endReplay().current());
        metadata.apply(1, MetadataCodec.encode(0, List.of(created(SEEN))));
        metadata.apply(2, MetadataCodec.encode(1, List.of(created(RETAINED))));
        assertThat(published.poll(20, TimeUnit.SECONDS)).containsExactly("topic-" + RETAINED);
        isFull.set(false);
        assertThat(published.poll(20, TimeUnit.SECONDS))
                .containsExactlyInAnyOrder("topic-" + SEEN, "topic-" + RETAINED);
    }
}
