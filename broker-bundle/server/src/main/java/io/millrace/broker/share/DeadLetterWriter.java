package io.millrace.broker.share;

import io.millrace.broker.access.Caller;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.share.queue.SharePartition;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.utils.internals.SecurityUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a group's rejected and exhausted records to its dead-letter topic (KIP-1191). A record is archived only after
 * its dead letter is durable, so a crash or a retry may repeat a dead letter but never loses one. It has a thread while
 * there is something to write.
 */
final class DeadLetterWriter {

    private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);
    private static final String ENABLED = "errors.deadletterqueue.group.enable";
    private static final int MAX_RECORDS = 1_000;
    private static final int TIMEOUT_MS = 8_000;
    private static final long RETRY_MS = 500;
    /** The last version that names topics. */
    private static final short PRODUCE_VERSION = 12;

    private final ActiveGroup group;
    private final ShareContext context;
    private final AtomicBoolean running = new AtomicBoolean();
    /** Only the running thread uses it. */
    private volatile int batchSize = MAX_RECORDS;

    DeadLetterWriter(ActiveGroup group, ShareContext context) {
        this.group = group;
        this.context = context;
    }

    /** Does not block. A call that coincides with the thread's end is made up for by the group's periodic check. */
    void start() {
        if (running.compareAndSet(false, true)) {
            Thread.ofVirtual().name("dead letters of share group " + group.id).start(this::run);
        }
    }

    private void run() {
        try {
            boolean more = true;
            while (more && !group.isClosed()) {
                more = false;
                boolean progressed = false;
                for (ActivePartition partition : group.partitions()) {
                    List<SharePartition.DeadLetters> letters = partition.query(state -> state.deadLetters(batchSize));
                    if (!letters.isEmpty() && !partition.isClosed()) {
                        more = true;
                        progressed |= tryWrite(partition, letters);
                    }
                }
                group.writer.flush();
                if (more && !progressed) {
                    Thread.sleep(RETRY_MS);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            running.set(false);
        }
    }

    /** Returns whether the next attempt differs from this one, and so need not wait. */
    private boolean tryWrite(ActivePartition partition, List<SharePartition.DeadLetters> letters) {
        GroupSettings settings = group.settings();
        try {
            // If the setting was removed meanwhile, the records are archived like all later ones.
            partition.onDeadLettersWritten(
                    settings.deadLetterTopic().isEmpty() ? letters : write(partition, letters, settings));
            if (!partition.query(SharePartition::hasRefusedDeadLetters)) {
                partition.deadLetterFailure = null;
            }
            batchSize = Math.min(MAX_RECORDS, 2 * batchSize);
            return true;
        } catch (InvalidRecordException
                | CorruptRecordException
                | RecordTooLargeException
                | RecordBatchTooLargeException e) {
            // One letter fails its whole batch, so the batches shrink until that letter is alone.
            int count = letters.stream()
                    .mapToInt(range -> (int) (range.last() - range.first() + 1))
                    .sum();
            if (count > 1) {
                batchSize = count / 2;
                return true;
            }
            onFailure(partition, settings, "the topic refuses them; change its settings: " + e.getMessage());
            return partition.onDeadLetterRefused(letters.getFirst().first());
        } catch (RemoteReadException e) {
            if (!e.isLoading()) {
                onFailure(partition, settings, e.getMessage());
            }
            return false;
        } catch (IOException | KafkaException e) {
            onFailure(partition, settings, String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void onFailure(ActivePartition partition, GroupSettings settings, String reason) {
        context.meters().deadLetterFailures.increment();
        if (partition.deadLetterFailure == null) {
            LOG.warn(
                    "{}: cannot write to dead-letter topic {}, will retry: {}",
                    partition,
                    settings.deadLetterTopic(),
                    reason);
        }
        partition.deadLetterFailure = reason;
    }

    /** Writes one batch, and returns the letters that it holds. */
    private List<SharePartition.DeadLetters> write(
            ActivePartition source, List<SharePartition.DeadLetters> letters, GroupSettings settings)
            throws IOException {
        checkMayCopy(settings, source.led.log().topicPartition().topic());
        TopicImage topic = topic(settings.deadLetterTopic());
        TopicPartition target = new TopicPartition(topic.name(), source.id.index() % topic.partitions());
        NodeSettings node = context.metadata().settings();
        DeadLetterBatch batch = new DeadLetterBatch(
                group.id,
                source.led.log(),
                settings.copiesRecords(),
                topic.config()
                        .getOrDefault("cleanup.policy", node.value("log.cleanup.policy"))
                        .contains("compact"),
                Integer.parseInt(topic.config().getOrDefault("max.message.bytes", node.value("message.max.bytes"))),
                context.clock().millis());
        List<SharePartition.DeadLetters> written = batch.addAll(letters);

        var data = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(TIMEOUT_MS);
        data.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(topic.name())
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
                                .setIndex(target.partition())
                                .setRecords(batch.build()))));
        int leader = context.metadata().leaderNode(target).orElse(PartitionState.NO_LEADER);
        var response = (ProduceResponse) context.brokers().send(leader, new ProduceRequest(data, PRODUCE_VERSION));
        var result = response.data()
                .responses()
                .iterator()
                .next()
                .partitionResponses()
                .getFirst();
        if (result.errorCode() != Errors.NONE.code()) {
            throw Errors.forCode(result.errorCode()).exception(result.errorMessage());
        }
        written.forEach(range -> context.meters().deadLetters.add(range.last() - range.first() + 1));
        return written;
    }

    /** The group may start to read a topic at any time, so this cannot be checked when the settings change. */
    private void checkMayCopy(GroupSettings settings, String topic) {
        if (!settings.copiesRecords() || settings.copyPrincipal() == null) {
            return;
        }
        String[] hostAndName = settings.copyPrincipal().split(" ", 2);
        Caller caller = new Caller(
                SecurityUtils.parseKafkaPrincipal(hostAndName[1]),
                hostAndName[0],
                context.authorizer().get().orElse(null));
        if (!caller.may(AclOperation.READ, ResourceType.TOPIC, topic)) {
            throw new TopicAuthorizationException(caller.name() + " has asked for copies but may not Read topic "
                    + topic + "; grant that, or set errors.deadletterqueue.copy.record.enable again as a user who may");
        }
    }

    private TopicImage topic(String name) {
        ClusterMetadata metadata = context.metadata();
        NodeSettings node = metadata.settings();
        String prefix = node.value("errors.deadletterqueue.topic.name.prefix");
        if (!name.startsWith(prefix)) {
            throw new InvalidConfigurationException("its name must start with " + prefix);
        }
        TopicImage topic = Boolean.parseBoolean(node.value("errors.deadletterqueue.auto.create.topics.enable"))
                ? metadata.topicChanges().ensure(name, (int) node.number("num.partitions"), Map.of(ENABLED, "true"))
                : metadata.image()
                        .topic(name)
                        .orElseThrow(() -> new InvalidConfigurationException(
                                "it does not exist; create it with " + ENABLED + "=true"));
        if (!Boolean.parseBoolean(topic.config().get(ENABLED))) {
            throw new InvalidConfigurationException("set " + ENABLED + "=true on the topic");
        }
        return topic;
    }
}
