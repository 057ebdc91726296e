package io.millrace.broker.metadata;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogConfig;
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
final class MetadataPublisher implements Images.Listener {

    private static final Logger LOG = LoggerFactory.getLogger(MetadataPublisher.class);

    private final int self;
    private final LogStore store;
    private final LocalReplicas replicas;
    private final List<Consumer<String>> deletionListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final List<SettingsFollower> settingsListeners = new CopyOnWriteArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    /** The values from the last applied image; replaced under {@link #lock}. */
    private volatile NodeSettings settings;

    private volatile TopicDefaults defaults;

    MetadataPublisher(int self, LogStore store, NodeSettings settings) {
        this.self = self;
        this.store = store;
        this.replicas = new LocalReplicas(self, store);
        this.settings = settings;
        this.defaults = TopicDefaults.of(settings);
    }

    LocalReplicas replicas() {
        return replicas;
    }

    NodeSettings settings() {
        return settings;
    }

    TopicDefaults defaults() {
        return defaults;
    }

    NodeSettings settingsFor(ResourceConfigs resources) {
        return settings.with(
                resources.of(ConfigResource.Type.BROKER, ""),
                resources.of(ConfigResource.Type.BROKER, Integer.toString(self)));
    }

    /** @see ClusterMetadata#follow */
    void add(SettingsFollower listener) {
        locked(() -> {
            settingsListeners.add(listener);
            listener.apply(settings);
        });
    }

    /**
     * @throws org.apache.kafka.common.errors.InvalidConfigurationException naming a setting that this node cannot apply
     */
    void check(NodeSettings next) {
        settingsListeners.forEach(listener -> listener.check(next));
    }

    /** @see ClusterMetadata#onChange */
    void onChange(Runnable changed) {
        listeners.add(changed);
    }

    void onTopicDeleted(Consumer<String> listener) {
        deletionListeners.add(listener);
    }

    /** @see LocalReplicas#setLedLogs */
    void setLedLogs(LedLogs logs) {
        locked(() -> replicas.setLedLogs(logs));
    }

    /** @see LocalReplicas#addListener */
    void addLeadershipListener(LeadershipListener listener) {
        locked(() -> replicas.addListener(listener));
    }

    /**
     * Applies the first image after startup, so that the store holds exactly the partitions that exist.
     *
     * @param deleted the ids of deleted topics
     */
    void initialize(ClusterImage image, Set<Uuid> deleted, ReplicaRoles roles) {
        locked(() -> {
            settings = settingsFor(image.resources());
            defaults = TopicDefaults.of(settings);
            replicas.setRoles(roles);
            store.settleDoubles(name -> image.topic(name).map(TopicImage::id));
            replicas.removeStrays(image, deleted);
            image.topics().forEach(topic -> replicas.reopen(topic, image, logConfig(topic, image)));
        });
    }

    /** Switches the replica roles when a standalone node bootstraps a cluster. */
    void switchRoles(ReplicaRoles roles, ClusterImage image) {
        locked(() -> {
            replicas.setRoles(roles);
            image.topics().forEach(topic -> updateReplicas(topic, image));
        });
        listeners.forEach(Runnable::run);
    }

    /**
     * Applies a change. A part that fails, such as a topic whose logs do not fit on the disk, does not block the rest.
     *
     * @throws RuntimeException the first failure, after all other parts are applied
     */
    @Override
    public void onChange(ClusterImage before, ClusterImage after, List<MetadataRecord> records) {
        Failures failures = new Failures();
        locked(() -> {
            if (before.resources() != after.resources()) {
                failures.run(() -> configure(after));
            }
            boolean everything = records == null || !after.nodes().hasNodesOf(before.nodes());
            Collection<Uuid> touched = everything ? ids(before, after) : topics(after, records);
            for (Uuid id : touched) {
                Optional<TopicImage> topic = after.topic(id);
                failures.run(() -> topic.ifPresentOrElse(
                        existing -> updateReplicas(existing, after),
                        () -> before.topic(id).ifPresent(this::delete)));
            }
        });
        listeners.forEach(Runnable::run);
        failures.throwFirst();
    }

    private static final class Failures {
        private RuntimeException first;

        void run(Runnable part) {
            try {
                part.run();
            } catch (RuntimeException e) {
                if (first == null) {
                    first = e;
                } else if (first != e) {
                    first.addSuppressed(e);
                }
            }
        }

        void throwFirst() {
            if (first != null) {
                throw first;
            }
        }
    }

    private void configure(ClusterImage image) {
        NodeSettings next = settingsFor(image.resources());
        settings = next;
        defaults = TopicDefaults.of(next);
        Failures failures = new Failures();
        image.topics().forEach(topic -> failures.run(() -> updateReplicas(topic, image)));
        for (SettingsFollower listener : settingsListeners) {
            try {
                listener.apply(next);
            } catch (RuntimeException e) {
                // Another node validated the change, and could not check it against this one.
                LOG.error("cannot apply the changed configuration on this node: {}", e.getMessage(), e);
            }
        }
        failures.throwFirst();
    }

    private void updateReplicas(TopicImage topic, ClusterImage image) {
        replicas.update(topic, image, logConfig(topic, image));
    }

    private LogConfig logConfig(TopicImage topic, ClusterImage image) {
        return MirrorMarks.logConfig(image, topic, defaults.resolve(topic.config()));
    }

    private void delete(TopicImage topic) {
        replicas.delete(topic);
        Thread.ofVirtual()
                .name("deletion of " + topic.name())
                .start(() -> deletionListeners.forEach(listener -> notifyDeletion(listener, topic.name())));
    }

    private static void notifyDeletion(Consumer<String> listener, String topic) {
        try {
            listener.accept(topic);
        } catch (RuntimeException e) {
            LOG.error("listener {} failed to handle the deletion of topic {}", listener, topic, e);
        }
    }

    private static Collection<Uuid> ids(ClusterImage before, ClusterImage after) {
        Set<Uuid> ids = new LinkedHashSet<>();
        before.topics().forEach(topic -> ids.add(topic.id()));
        after.topics().forEach(topic -> ids.add(topic.id()));
        return ids;
    }

    private static Collection<Uuid> topics(ClusterImage image, List<MetadataRecord> records) {
        Set<Uuid> ids = new LinkedHashSet<>();
        for (MetadataRecord record : records) {
            switch (record) {
                case MetadataRecord.TopicCreated created -> ids.add(created.id());
                case MetadataRecord.TopicDeleted deleted -> ids.add(deleted.id());
                case MetadataRecord.PartitionsAdded added -> ids.add(added.id());
                case MetadataRecord.TopicConfigured configured -> ids.add(configured.id());
                case MetadataRecord.PartitionSet set -> ids.add(set.topic());
                case MetadataRecord.ValueSet value ->
                    MirrorMarks.affectedTopic(image, value).ifPresent(topic -> ids.add(topic.id()));
                default -> {}
            }
        }
        return ids;
    }

    private void locked(Runnable change) {
        lock.lock();
        try {
            change.run();
        } finally {
            lock.unlock();
        }
    }
}
