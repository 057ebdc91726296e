package io.millrace.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.TieredTopics;
import java.lang.ref.WeakReference;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class CurrentStateTest {

    private static final Uuid TOPIC = new Uuid(1, 2);

    private ClusterImage image = ClusterImage.EMPTY.with(
            new MetadataRecord.TopicCreated(TOPIC, "orders", 1, 0, Map.of("remote.storage.enable", "true")));
    private final CurrentState state = new CurrentState(() -> image, new PartitionKeys("cluster", TOPIC, 0));

    @Test
    void isLookedUpOncePerImage() {
        TieredTopics.State first = state.get();
        assertThat(first.enabled()).isTrue();
        assertThat(state.get()).isSameAs(first);

        image = image.with(new MetadataRecord.TopicDeleted(TOPIC));
        assertThat(state.get().enabled()).isFalse();
    }

    @Test
    void anIdlePartitionDoesNotRetainAReplacedImage() {
        assertThat(state.get().enabled()).isTrue();
        WeakReference<ClusterImage> replaced = new WeakReference<>(image);

        image = image.with(new MetadataRecord.TopicDeleted(TOPIC));
        System.gc();

        assertThat(replaced.get()).isNull();
        assertThat(state.get().enabled()).isFalse();
    }
}
