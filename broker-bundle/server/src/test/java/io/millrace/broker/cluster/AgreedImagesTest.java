package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.cluster.AgreedImages.Replayed;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataBytes;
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

class AgreedImagesTest {

    private static final Uuid SEEN = new Uuid(1, 1);
    private static final Uuid MISSED = new Uuid(1, 2);
    private static final Uuid KEPT = new Uuid(1, 3);
    private static final Uuid LATER = new Uuid(1, 4);

    private final AgreedImages images = new AgreedImages((_, _, _) -> { }, (_, _, _) -> { });
    private long index;

    private void apply(MetadataRecord... records) {
        assertThat(images.apply(++index, MetadataBytes.of(images.agreed().version(), List.of(records)))).isTrue();
    }

    private static MetadataRecord created(Uuid id) {
        return new MetadataRecord.TopicCreated(id, "topic-" + id, 1, 0, Map.of());
    }

    @Test
    void aNodeThatWasAwayKnowsWhichOfItsTopicsAreGone() {
        apply(created(SEEN), created(MISSED), created(KEPT), created(LATER));
        apply(new MetadataRecord.TopicDeleted(SEEN));
        // The other nodes have compacted the entries that this node needs, so it installs a snapshot.
        AgreedImages others = new AgreedImages((_, _, _) -> { }, (_, _, _) -> { });
        index = 10;
        others.apply(index, MetadataBytes.of(0, List.of(created(KEPT), created(LATER))));
        images.restore(index, others.snapshot());
        Replayed replayed = images.endReplay();
        apply(new MetadataRecord.TopicDeleted(LATER));
        assertThat(replayed.deleted()).as("later deletions are published as changes").isEqualTo(Set.of(SEEN, MISSED));
    }

    @Test
    void imagesOfTheReplayAreNotRetained() {
        apply(created(SEEN));
        WeakReference<ClusterImage> replaced = new WeakReference<>(images.image());
        apply(created(KEPT));
        System.gc();
        assertThat(replaced.get()).isNull();
    }

    @Test
    void aRecordOfALaterReleaseStopsTheNodeInsteadOfBeingSkipped() {
        byte[] entry = MetadataBytes.of(0, List.of(created(SEEN)));
        // After the image's version, the number of records and the record's type.
        int layoutVersion = Long.BYTES + Integer.BYTES + 1;
        entry[layoutVersion] = 100;
        assertThatThrownBy(() -> images.apply(1, entry)).hasMessageContaining("later release");
        assertThatThrownBy(images::requireReadable).hasMessageContaining("later release");
    }

    @Test
    void whatANodeCannotFollowAtOnceItFollowsLaterWithoutMissingTheRest() throws Exception {
        BlockingQueue<Set<String>> told = new LinkedBlockingQueue<>();
        AtomicBoolean isFull = new AtomicBoolean(true);
        AgreedImages followed = new AgreedImages((before, after, records) -> {
            if (after.topic(SEEN).isPresent() && before.topic(SEEN).isEmpty() && isFull.get()) {
                throw new KafkaStorageException("the disk is full");
            }
            told.add(after.topics().stream().filter(topic -> before.topic(topic.id()).isEmpty()).map(TopicImage::name).collect(Collectors.toSet()));
        }, (_, _, _) -> { });
        followed.follow(followed.endReplay().agreed());
        followed.apply(1, MetadataBytes.of(0, List.of(created(SEEN))));
        followed.apply(2, MetadataBytes.of(1, List.of(created(KEPT))));
        assertThat(told.poll(20, TimeUnit.SECONDS)).containsExactly("topic-" + KEPT);
        isFull.set(false);
        assertThat(told.poll(20, TimeUnit.SECONDS)).containsExactlyInAnyOrder("topic-" + SEEN, "topic-" + KEPT);
    }
}
