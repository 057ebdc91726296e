package io.millrace.broker.metadata;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.RemoteStates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.protocol.Errors;

/**
 * The cluster's metadata as this node knows it, and the logs of the partitions it leads. Thread-safe: changes are serial and block until they
 * are durable and this node's logs follow; reads see the newest image without a lock.
 */
public final class ClusterMetadata implements Partitions, AutoCloseable {

    /**
     * The last record of a node's own journal when it is not alone any more. Releases that know only such a journal do not know the record, and refuse the
     * folder; without that they would take what the journal lacks for strays.
     */
    private static final MetadataRecord.ValueSet SHARED = new MetadataRecord.ValueSet("cluster", "metadata", new byte[0]);

    private final String clusterId;
    private final Node self;
    private final LogStore store;
    private final MetadataPublisher follower;
    private final MetadataWriter writer;
    private final TopicChanges topicChanges;
    private final ConfigChanges configChanges;
    private final FollowerReads followerReads;
    private volatile RemoteStates remoteStates;
    private volatile BooleanSupplier mayLead = () -> true;
    private volatile BiPredicate<Uuid, Integer> uncleanElection = (_, _) -> false;

    private ClusterMetadata(String clusterId, Node self, LogStore store, NodeSettings settings) {
        this.clusterId = clusterId;
        this.self = self;
        this.store = store;
        this.follower = new MetadataPublisher(self.id(), store, settings);
        this.writer = new MetadataWriter(self.id(), () -> mayLead.getAsBoolean());
        this.topicChanges = new TopicChanges(writer, follower, store);
        this.configChanges = new ConfigChanges(writer, follower, self.idString());
        this.followerReads = new FollowerReads(self.id(), follower.replicas(), this::mayLead);
    }

    /**
     * Opens a single node's metadata.
     *
     * @param journal the file that holds it, made if it is not there
     * @throws IllegalStateException if it cannot be read or written
     */
    public static ClusterMetadata open(String clusterId, Node self, Path journal, LogStore store, NodeSettings settings) {
        FileJournal file;
        try {
            MissingJournal.check(journal, store);
            file = FileJournal.open(journal, store.wasShutDownCleanly());
        } catch (IOException unusable) {
            throw new IllegalStateException("cannot open the metadata journal " + journal.toAbsolutePath() + ": " + unusable.getMessage()
                    + "; give this user read and write permission on it", unusable);
        }
        try {
            return open(clusterId, self, file, store, settings);
        } catch (RuntimeException failed) {
            file.close();
            throw failed;
        }
    }

    /** Makes a journal that says what {@link #SHARED} does, for a node that never was alone. @throws IllegalStateException if it cannot be written */
    public static void refuseFormerReleases(Path journal) {
        try (FileJournal file = FileJournal.open(journal)) {
            file.replay();
            file.append(List.of(SHARED));
        } catch (IOException unusable) {
            throw new IllegalStateException("cannot write the metadata journal " + journal.toAbsolutePath() + ": " + unusable.getMessage(), unusable);
        }
    }

    /** Makes the journal of a single node that begins with these records. Durable on return. */
    public static void createJournal(Path journal, List<MetadataRecord> records) throws IOException {
        try (FileJournal file = FileJournal.open(journal)) {
            file.append(records);
        }
    }

    /** Of a node that is one of several: {@link #begin} has to follow before anything else. */
    public static ClusterMetadata ofSeveral(String clusterId, Node self, LogStore store, NodeSettings settings) {
        return new ClusterMetadata(clusterId, self, store, settings);
    }

    /** Who is to be told when the image changes. */
    public Images.Listener follower() {
        return follower;
    }

    /**
     * What a node has that is one of several.
     *
     * @param images where changes go from now on
     * @param roles  what the node does with its partitions
     * @param uncleanElection elects the longest running replica of a topic's partition, and tells whether there was one to elect
     */
    public record Shared(Images images, ReplicaRoles roles, BiPredicate<Uuid, Integer> uncleanElection) {
    }

    /**
     * The node follows that image, which has all that was agreed on before the start.
     *
     * @param deleted topics that the node had and others deleted while it was away
     */
    public void begin(Shared shared, ClusterImage image, Set<Uuid> deleted) {
        uncleanElection = shared.uncleanElection;
        writer.switchTo(shared.images);
        follower.initialize(image, deleted, shared.roles);
    }

    /**
     * The node is not alone any more. Clients notice nothing.
     *
     * @param sharing makes what all will agree on of the records of this node's image, durably; if it fails, the node stays alone
     * @param node    how this node registers
     * @param more    records that are to be in force from the beginning
     */
    public void share(Function<List<MetadataRecord>, Shared> sharing, MetadataRecord.NodeRegistered node, List<MetadataRecord> more) {
        writer.exclusively(() -> {
            if (!image().values().of(SHARED.kind()).containsKey(SHARED.name())) {
                writer.commit(image(), List.of(SHARED));
            }
            ClusterImage alone = image();
            List<MetadataRecord> records = new ArrayList<>(alone.toRecords());
            records.add(node);
            records.add(new MetadataRecord.NodeFenced(node.id(), false));
            // What the single node has served must not be refused until the controller raises the version.
            records.addAll(MetadataVersion.upgrade(alone.with(node)));
            for (TopicImage topic : alone.topics()) {
                for (int index = 0; index < topic.partitions(); index++) {
                    records.add(new MetadataRecord.PartitionSet(topic.id(), index, partition(topic, index)));
                }
            }
            records.addAll(more);
            Shared shared = sharing.apply(records);
            uncleanElection = shared.uncleanElection;
            writer.switchTo(shared.images).close();
            follower.switchRoles(shared.roles, image());
        });
    }

    /** Replays the journal, takes over leadership in a new epoch, and makes the store hold exactly the partitions there are. */
    static ClusterMetadata open(String clusterId, Node self, MetadataJournal journal, LogStore store, NodeSettings settings) {
        ClusterMetadata metadata = new ClusterMetadata(clusterId, self, store, settings);
        RecordedImage recorded = new RecordedImage(journal, metadata.follower);
        metadata.writer.switchTo(recorded);
        Set<Uuid> deleted = recorded.replay();
        // A node starts on a full disk, too.
        if (!recorded.commitOrOwe(new MetadataRecord.LeaderStarted(self.id()))) {
            store.onSpace(() -> metadata.writer.exclusively(recorded::settle));
        }
        metadata.follower.initialize(recorded.image(), deleted, ReplicaRoles.STANDALONE);
        return metadata;
    }

    public String clusterId() {
        return clusterId;
    }

    /** This node, at the address that clients are told. */
    public Node self() {
        return self;
    }

    /** Whom clients are told to ask for changes: any node decides, unless it is cut off. */
    public int controller() {
        return mayLead.getAsBoolean() ? self.id()
                : image().nodes().all().stream().filter(node -> node.id() != self.id() && !node.fenced()).mapToInt(NodeImage::id).findFirst().orElse(self.id());
    }

    public ClusterImage image() {
        return writer.image();
    }

    /** What is in force on this node now. */
    public NodeSettings settings() {
        return follower.settings();
    }

    /** As {@link #settings}, by an image that this node may not follow yet. */
    public NodeSettings settingsBy(ClusterImage image) {
        return follower.settingsFor(image.resources());
    }

    /** The follower is told at once, and of every change from now on. */
    public void follow(SettingsFollower part) {
        follower.add(part);
    }

    /** Who has the partition and who leads it, with the epoch that clients are told and must name. */
    public PartitionState partition(TopicImage topic, int index) {
        PartitionState state = image().partition(topic, index);
        // A node that is alone may lead in a later epoch, for a log that has seen more.
        return leader(new TopicPartition(topic.name(), index)).map(here -> state.withLeaderEpoch(here.leaderEpoch())).orElse(state);
    }

    /** As {@link #partition(TopicImage, int)}; empty if there is no such partition. */
    public Optional<PartitionState> partition(TopicPartition partition) {
        return image().topic(partition.topic()).filter(topic -> partition.partition() >= 0 && partition.partition() < topic.partitions())
                .map(topic -> partition(topic, partition.partition()));
    }

    @Override
    public Optional<LedPartition> leader(TopicPartition partition) {
        return follower.replicas().leader(partition);
    }

    /**
     * As {@link #leader}, for what only a leader does.
     *
     * @throws NotLeaderOrFollowerException     if another node leads it, or nobody
     * @throws UnknownTopicOrPartitionException if there is no such partition
     */
    public LedPartition led(TopicPartition partition) {
        LedPartition led = leader(partition).orElseThrow(() -> notLed(partition));
        if (!mayLead.getAsBoolean()) {
            throw new NotLeaderOrFollowerException(partition + ": this node has lost contact with the controller, so another node may be the leader by now");
        }
        return led;
    }

    /** As {@link #led}, for reads. Those need no lease if no other node has the partition, so that none can have become its leader. */
    public LedPartition readable(TopicPartition partition) {
        if (!mayLead.getAsBoolean() && partition(partition).filter(state -> state.replicas().size() == 1).isPresent()) {
            return leader(partition).orElseThrow(() -> notLed(partition));
        }
        return led(partition);
    }

    /** Blocks until the running replica with the longest log leads the partition. @return false if it has a leader, or no running replica */
    public boolean electUncleanly(TopicImage topic, int index) {
        writer.requireQuorum();
        return uncleanElection.test(topic.id(), index);
    }

    /** This node's copy of a partition, whoever leads it. Fails as {@link #led} does if it has none. */
    public PartitionLog replica(TopicPartition partition) {
        return follower.replicas().replica(partition).orElseThrow(() -> notLed(partition));
    }

    /** @see ReplicaRoles#onRecordsDeleted */
    public CompletableFuture<Errors> deleted(PartitionLog log, long offset) {
        return follower.replicas().roles().onRecordsDeleted(log, offset);
    }

    @Override
    public boolean mayLead() {
        return mayLead.getAsBoolean();
    }

    /** @param lease whether this node may lead partitions, asked for each that a client wants */
    public void leadWhile(BooleanSupplier lease) {
        mayLead = lease;
    }

    /** Call before the node follows a tiered partition. */
    public void setRemoteStates(RemoteStates states) {
        remoteStates = states;
    }

    public RemoteStates remoteStates() {
        return remoteStates;
    }

    private ApiException notLed(TopicPartition partition) {
        return partition(partition).filter(state -> state.leader() != self.id())
                .<ApiException>map(state -> new NotLeaderOrFollowerException(partition + (state.hasLeader() ? " is led by node " + state.leader() : " has no leader")))
                .orElseGet(() -> new UnknownTopicOrPartitionException("partition " + partition + " does not exist"));
    }

    /** Whether nothing is known to be wrong with the disk of a partition that this node leads, or is about to. */
    public boolean isOnline(TopicPartition partition) {
        return leader(partition).map(known -> known.log().isOnline()).orElse(true);
    }

    /** Partitions whose disk failed. */
    public long offlinePartitions() {
        return follower.replicas().offlineCount();
    }

    /** Returns the topics whose replicas this node cannot create or start, each with its last error. */
    public Map<String, String> replicaErrors() {
        return follower.replicas().errors();
    }

    /** Where the logs are. */
    public LogStore store() {
        return store;
    }

    @Override
    public List<PartitionLog> logs() {
        return follower.replicas().logs();
    }

    @Override
    public int ensureInternal(String name, int partitions, Map<String, String> config) {
        return topicChanges.ensure(name, partitions, config).partitions();
    }

    @Override
    public void tell(LeadershipListener listener) {
        follower.addLeadershipListener(listener);
    }

    /** Must be called before clients are served, and before any {@link #tell}. */
    public void serve(LedLogs logs) {
        follower.setLedLogs(logs);
    }

    @Override
    public OptionalInt leaderNode(TopicPartition partition) {
        Optional<PartitionState> state = partition(partition);
        return state.isPresent() ? OptionalInt.of(state.get().leader()) : OptionalInt.empty();
    }

    @Override
    public boolean isMirror(String topic) {
        return MirrorMarks.isReadOnly(image(), topic);
    }

    @Override
    public Optional<Uuid> topicId(String topic) {
        return image().topic(topic).map(TopicImage::id);
    }

    @Override
    public boolean isImporting(String topic) {
        return TopicImport.isOpen(image(), topic);
    }

    @Override
    public boolean hasSuccessors() {
        return !image().nodes().isEmpty();
    }

    @Override
    public OptionalLong takeProducerIds(int count) {
        return writer.change(now -> {
            if (now.nodes().isEmpty()) {
                return OptionalLong.empty();
            }
            long first = now.nextProducerId();
            writer.commit(now, List.of(new MetadataRecord.ProducerIdsTaken(first + count)));
            return OptionalLong.of(first);
        });
    }

    @Override
    public void onTopicDeleted(Consumer<String> listener) {
        follower.onTopicDeleted(listener);
    }

    public FollowerReads followerReads() {
        return followerReads;
    }

    public TopicChanges topicChanges() {
        return topicChanges;
    }

    public ConfigChanges configChanges() {
        return configChanges;
    }

    /** Has {@code changed} run when this node has followed a change. By the thread that has others follow, too: quick, does not block. */
    public void onChange(Runnable changed) {
        follower.onChange(changed);
    }

    /**
     * Puts records in force that were decided elsewhere.
     *
     * @param decide gives them by the newest image; asked again if that changes meanwhile
     */
    public void decide(Function<ClusterImage, List<? extends MetadataRecord>> decide) {
        writer.change(now -> {
            List<MetadataRecord> records = List.copyOf(decide.apply(now));
            if (!records.isEmpty()) {
                writer.commit(now, records);
            }
            return null;
        });
    }

    @Override
    public void close() {
        writer.close();
    }
}
