package io.millrace.broker.local;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogWriter;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.writer.LocalWriters;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.utils.internals.SecurityUtils;

/** The partitions for those who read in this process, wherever they are led, and for those who write. */
public final class LocalPartitions implements LocalLogs {

    private static final KafkaPrincipal PLATFORM = new KafkaPrincipal("Platform", "writer");

    private final ClusterMetadata metadata;
    private final Brokers brokers;
    private final LocalWriters writers;

    public LocalPartitions(ClusterMetadata metadata, Brokers brokers, LocalWriters writers) {
        this.brokers = brokers;
        this.metadata = metadata;
        this.writers = writers;
    }

    @Override
    public Set<String> topics() {
        return metadata.image().topics().stream().filter(topic -> !topic.isInternal()).map(TopicImage::name).collect(Collectors.toSet());
    }

    @Override
    public OptionalInt partitions(String topic) {
        Optional<TopicImage> image = metadata.image().topic(topic);
        return image.isPresent() ? OptionalInt.of(image.get().partitions()) : OptionalInt.empty();
    }

    @Override
    public Optional<String> topicId(String topic) {
        return metadata.image().topic(topic).map(image -> image.id().toString());
    }

    @Override
    public List<Integer> offlinePartitions(String topic) {
        return IntStream.range(0, partitions(topic).orElse(0))
                .filter(partition -> metadata.leaderNode(new TopicPartition(topic, partition)).equals(OptionalInt.of(PartitionState.NO_LEADER)))
                .boxed().toList();
    }

    @Override
    public Optional<LogReader> reader(String topic, int partition) {
        TopicPartition asked = new TopicPartition(topic, partition);
        return metadata.leaderNode(asked).isPresent() ? Optional.of(new RoutingReader(metadata, brokers, asked)) : Optional.empty();
    }

    @Override
    public Optional<LogWriter> writer(String clientId, String transactionalId) {
        return writers.writer(PLATFORM, clientId, transactionalId);
    }

    @Override
    public Optional<LogWriter> writer(String principal, String clientId, String transactionalId) {
        return writers.writer(SecurityUtils.parseKafkaPrincipal(principal), clientId, transactionalId);
    }
}
