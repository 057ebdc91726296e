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

/** Applies metadata changes to this node: to its settings, logs and replica roles, and to listeners. Thread-safe. */
final class NodeFollower implements Images.Follower {

    private static final Logger LOG = LoggerFactory.getLogger(NodeFollower.class);

    private final int self;
    private final LogStore store;
    private final HeldPartitions held;
    private final List<Consumer<String>> deletionListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<SettingsFollower> followers = new CopyOnWriteArrayList<>();
    private final ReentrantLock following = new ReentrantLock();
    /** The values from the last applied image; replaced under {@link #lock}. */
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

    /**
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException naming a setting that this node cannot apply
     */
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

    /** @see LocalReplicas#addListener */
    void tell(LeadershipListener listener) {
        locked(() -> held.tell(listener));
    }

    /**
     * Applies the first image after startup, so that the store holds exactly the partitions that exist.
     *
     * @param deleted the ids of deleted topics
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

    /** Switches the replica roles when a standalone node bootstraps a cluster. */
    void take(ReplicaRoles roles, ClusterImage image) {
        locked(() -> {
            held.take(roles);
            image.topics().forEach(topic -> follow(topic, image));
        });
        listeners.forEach(Runnable::run);
    }

    /**
     * Applies a change. A part that fails, such as a topic whose logs do not fit on the disk, does not block the rest.
     *
     * @throws RuntimeException the first failure, after all other parts are applied
     */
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
                // Another node validated the change, and could not check it against this one.
                LOG.error("cannot apply the changed configuration on this node: {}", refused.getMessage(), refused);
            }
        }
        failures.end();
    }

    private void follow(TopicImage topic, ClusterImage image) {
        held.follow(topic, image, defaults.resolve(topic.config()));
    }

    private void delete(TopicImage topic) {
        held.delete(topic);
        Thread.ofVirtual().name("deletion of " + topic.name()).start(() -> deletionListeners.forEach(listener -> notifyDeletion(listener, topic.name())));
    }

    private static void notifyDeletion(Consumer<String> listener, String topic) {
        try {
            listener.accept(topic);
        } catch (RuntimeException failed) {
            LOG.error("listener {} failed to handle the deletion of topic {}", listener, topic, failed);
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
