package io.millrace.broker.metadata;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogStore;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Has this node follow the metadata: its settings, its logs and what it does with them, and the parts that want to know. Thread-safe. */
final class NodeFollower implements Images.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(NodeFollower.class);

    private final int self;
    private final LogStore store;
    private final HeldPartitions held;
    private final List<Consumer<String>> deletionListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<SettingsFollower> followers = new CopyOnWriteArrayList<>();
    private final ReentrantLock following = new ReentrantLock();
    /** What is in force by the image that is followed; replaced under {@link #following}. */
    private volatile NodeSettings settings;
    private volatile TopicDefaults defaults;

    NodeFollower(int self, LogStore store, NodeSettings settings) {
        this.self = self;
        this.store = store;
        this.held = new HeldPartitions(self, store);
        this.settings = settings;
        this.defaults = TopicDefaults.of(settings);
    }

    HeldPartitions held() {
        return held;
    }

    NodeSettings settings() {
        return settings;
    }

    TopicDefaults defaults() {
        return defaults;
    }

    NodeSettings settingsBy(ResourceConfigs resources) {
        return settings.with(resources.of(ConfigResource.Type.BROKER, ""), resources.of(ConfigResource.Type.BROKER, Integer.toString(self)));
    }

    /** @see ClusterMetadata#follow */
    void add(SettingsFollower follower) {
        locked(() -> {
            followers.add(follower);
            follower.apply(settings);
        });
    }

    /** @throws org.apache.kafka.common.errors.InvalidConfigurationException naming what cannot be applied here */
    void check(NodeSettings next) {
        followers.forEach(follower -> follower.check(next));
    }

    /** @see ClusterMetadata#onChange */
    void onChange(Runnable changed) {
        listeners.add(changed);
    }

    void onTopicDeleted(Consumer<String> listener) {
        deletionListeners.add(listener);
    }

    /** @see HeldPartitions#tell */
    void tell(LeadershipListener listener) {
        locked(() -> held.tell(listener));
    }

    /**
     * The first image after a start: makes the store hold exactly the partitions there are.
     *
     * @param deleted ids of topics that were deleted
     */
    void begin(ClusterImage image, Set<Uuid> deleted, ReplicaRoles roles) {
        locked(() -> {
            settings = settingsBy(image.resources());
            defaults = TopicDefaults.of(settings);
            held.take(roles);
            store.settleDoubles(name -> image.topic(name).map(TopicImage::id));
            held.removeStrays(image, deleted);
            image.topics().forEach(topic -> held.reopen(topic, image, defaults.resolve(topic.config())));
        });
    }

    /** The node is not alone any more. */
    void take(ReplicaRoles roles, ClusterImage image) {
        locked(() -> {
            held.take(roles);
            image.topics().forEach(topic -> follow(topic, image));
        });
        listeners.forEach(Runnable::run);
    }

    /** What cannot be followed, as a topic for whose logs there is no space, keeps nothing else from it. @throws RuntimeException then, in the end */
    @Override
    public void changed(ClusterImage before, ClusterImage after, List<MetadataRecord> records) {
        Failures failures = new Failures();
        locked(() -> {
            if (before.resources() != after.resources()) {
                failures.in(() -> configure(after));
            }
            boolean everything = records == null || !after.nodes().hasNodesOf(before.nodes());
            Collection<Uuid> touched = everything ? ids(before, after) : topics(records);
            for (Uuid id : touched) {
                Optional<TopicImage> topic = after.topic(id);
                failures.in(() -> topic.ifPresentOrElse(there -> follow(there, after), () -> before.topic(id).ifPresent(this::delete)));
            }
        });
        listeners.forEach(Runnable::run);
        failures.end();
    }

    private static final class Failures {
        private RuntimeException first;

        void in(Runnable part) {
            try {
                part.run();
            } catch (RuntimeException failed) {
                if (first == null) {
                    first = failed;
                } else if (first != failed) {
                    first.addSuppressed(failed);
                }
            }
        }

        void end() {
            if (first != null) {
                throw first;
            }
        }
    }

    private void configure(ClusterImage image) {
        NodeSettings next = settingsBy(image.resources());
        settings = next;
        defaults = TopicDefaults.of(next);
        Failures failures = new Failures();
        image.topics().forEach(topic -> failures.in(() -> follow(topic, image)));
        for (SettingsFollower follower : followers) {
            try {
                follower.apply(next);
            } catch (RuntimeException refused) {
                // Another node decided on it, which could not ask here.
                LOG.error("the configuration that was changed cannot be applied on this node: {}", refused.getMessage(), refused);
            }
        }
        failures.end();
    }

    private void follow(TopicImage topic, ClusterImage image) {
        held.follow(topic, image, defaults.resolve(topic.config()));
    }

    private void delete(TopicImage topic) {
        held.delete(topic);
        Thread.ofVirtual().name("deletion of " + topic.name()).start(() -> deletionListeners.forEach(listener -> tell(listener, topic.name())));
    }

    private static void tell(Consumer<String> listener, String topic) {
        try {
            listener.accept(topic);
        } catch (RuntimeException failed) {
            LOG.error("{} failed on the deletion of topic {}", listener, topic, failed);
        }
    }

    private static Collection<Uuid> ids(ClusterImage before, ClusterImage after) {
        Set<Uuid> ids = new LinkedHashSet<>();
        before.topics().forEach(topic -> ids.add(topic.id()));
        after.topics().forEach(topic -> ids.add(topic.id()));
        return ids;
    }

    private static Collection<Uuid> topics(List<MetadataRecord> records) {
        Set<Uuid> ids = new LinkedHashSet<>();
        for (MetadataRecord record : records) {
            switch (record) {
                case MetadataRecord.TopicCreated created -> ids.add(created.id());
                case MetadataRecord.TopicDeleted deleted -> ids.add(deleted.id());
                case MetadataRecord.PartitionsAdded added -> ids.add(added.id());
                case MetadataRecord.TopicConfigured configured -> ids.add(configured.id());
                case MetadataRecord.PartitionSet set -> ids.add(set.topic());
                default -> { }
            }
        }
        return ids;
    }

    private void locked(Runnable change) {
        following.lock();
        try {
            change.run();
        } finally {
            following.unlock();
        }
    }
}
