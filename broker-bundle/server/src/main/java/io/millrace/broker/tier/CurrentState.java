package io.millrace.broker.tier;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.TieredTopics;
import java.lang.ref.WeakReference;
import java.util.function.Supplier;

/** A partition's tiered storage state, looked up once per metadata image because every produce and fetch asks. */
final class CurrentState implements Supplier<TieredTopics.State> {

    /** The reference is weak, or each idle partition would keep the whole image of its last request in memory. */
    private record Cached(WeakReference<ClusterImage> image, TieredTopics.State state) {}

    private final Supplier<ClusterImage> images;
    private final PartitionKeys keys;
    private volatile Cached cached;

    CurrentState(Supplier<ClusterImage> images, PartitionKeys keys) {
        this.images = images;
        this.keys = keys;
    }

    @Override
    public TieredTopics.State get() {
        ClusterImage image = images.get();
        Cached last = cached;
        if (last == null || !last.image.refersTo(image)) {
            last = new Cached(new WeakReference<>(image), TieredTopics.state(image, keys.topicId(), keys.partition()));
            cached = last;
        }
        return last.state;
    }
}
