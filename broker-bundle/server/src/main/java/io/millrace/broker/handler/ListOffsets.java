package io.millrace.broker.handler;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.request.Isolation;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Finds offsets by time, and by the special times that stand for the ends of the log. */
final class ListOffsets implements Handler {

    private static final short FIRST_WITH_EPOCH = 4;
    private static final short FIRST_OF_UNKNOWN_END = 5;
    /** The version from which on a special time may be asked for. */
    private static final Map<Long, Integer> SPECIAL_TIMES = Map.of(ListOffsetsRequest.LATEST_TIMESTAMP, 1, ListOffsetsRequest.EARLIEST_TIMESTAMP, 1,
            ListOffsetsRequest.MAX_TIMESTAMP, 7, ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP, 8, ListOffsetsRequest.LATEST_TIERED_TIMESTAMP, 9,
            ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP, 11);

    private final ClusterMetadata metadata;

    ListOffsets(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.LIST_OFFSETS;
    }

    @Override
    public Answer handle(Call call) {
        ListOffsetsRequest request = call.as(ListOffsetsRequest.class);
        Set<TopicPartition> duplicates = request.duplicatePartitions();
        boolean committed = Isolation.isCommitted(request.data().isolationLevel());
        // Searching by time reads the disk: not in the way of the connection's next requests.
        return () -> {
            ListOffsetsResponseData response = new ListOffsetsResponseData();
            OffsetLookups lookups = new OffsetLookups();
            for (ListOffsetsTopic topic : request.topics()) {
                ListOffsetsTopicResponse found = new ListOffsetsTopicResponse().setName(topic.name());
                Set<TopicPartition> answered = new HashSet<>();
                for (ListOffsetsPartition asked : topic.partitions()) {
                    TopicPartition partition = new TopicPartition(topic.name(), asked.partitionIndex());
                    if (!answered.add(partition)) {
                        continue;
                    }
                    found.partitions().add(lookups.add(() -> find(call, partition, asked, committed, duplicates.contains(partition)), asked.partitionIndex()));
                }
                response.topics().add(found);
            }
            lookups.awaitRemote(request.data().timeoutMs());
            return new ListOffsetsResponse(response);
        };
    }

    private ListOffsetsPartitionResponse find(Call call, TopicPartition partition, ListOffsetsPartition asked, boolean committed, boolean duplicate) {
        ListOffsetsPartitionResponse found = new ListOffsetsPartitionResponse().setPartitionIndex(asked.partitionIndex())
                .setTimestamp(ListOffsetsResponse.UNKNOWN_TIMESTAMP).setOffset(ListOffsetsResponse.UNKNOWN_OFFSET);
        try {
            call.check(AclOperation.DESCRIBE, ResourceType.TOPIC, partition.topic());
            if (duplicate) {
                throw Errors.INVALID_REQUEST.exception(partition + " occurs twice in the request");
            }
            if (asked.timestamp() < 0 && call.version() < SPECIAL_TIMES.getOrDefault(asked.timestamp(), Integer.MAX_VALUE)) {
                throw new UnsupportedVersionException("version " + call.version() + " does not support the special timestamp " + asked.timestamp());
            }
            LedPartition led = metadata.readable(partition);
            led.checkEpoch(asked.currentLeaderEpoch());
            if (asked.timestamp() != ListOffsetsRequest.EARLIEST_TIMESTAMP && !led.log().knowsEnd()) {
                throw (call.version() < FIRST_OF_UNKNOWN_END ? Errors.LEADER_NOT_AVAILABLE : Errors.OFFSET_NOT_AVAILABLE).exception(
                        partition + ": the new leader's high watermark has not caught up with the previous leader's yet; retry");
            }
            find(led, asked.timestamp(), committed, found);
            // Versions that cannot carry it refuse to be written with it.
            return call.version() < FIRST_WITH_EPOCH ? found.setLeaderEpoch(ListOffsetsResponse.UNKNOWN_EPOCH) : found;
        } catch (RemoteReadException notAtHand) {
            throw notAtHand;
        } catch (RuntimeException refused) {
            return found.setErrorCode(Failure.of(call, partition, refused).code());
        }
    }

    private static ListOffsetsPartitionResponse find(LedPartition led, long timestamp, boolean committed, ListOffsetsPartitionResponse found) {
        PartitionLog log = led.log();
        long end = committed ? log.lastStableOffset() : log.highWatermark();
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return found.setOffset(end).setLeaderEpoch(led.leaderEpoch());
        }
        if (timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP || timestamp == ListOffsetsRequest.EARLIEST_LOCAL_TIMESTAMP) {
            return at(led, timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP ? log.startOffset() : log.local().startOffset(), found);
        }
        if (timestamp == ListOffsetsRequest.LATEST_TIERED_TIMESTAMP || timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
            OptionalLong tieredEnd = log.tieredEndOffset();
            if (tieredEnd.isPresent() && timestamp == ListOffsetsRequest.EARLIEST_PENDING_UPLOAD_TIMESTAMP) {
                return at(led, Math.max(tieredEnd.getAsLong(), log.startOffset()), found);
            }
            return tieredEnd.orElse(-1) < 0 ? found : at(led, tieredEnd.getAsLong() - 1, found);
        }
        Optional<TimestampAndOffset> record = timestamp == ListOffsetsRequest.MAX_TIMESTAMP ? log.maxTimestamp() : log.offsetForTimestamp(timestamp, end);
        return record.filter(there -> there.offset >= 0 && there.offset < end)
                .map(there -> found.setTimestamp(there.timestamp).setOffset(there.offset).setLeaderEpoch(there.leaderEpoch.orElse(ListOffsetsResponse.UNKNOWN_EPOCH)))
                .orElse(found);
    }

    private static ListOffsetsPartitionResponse at(LedPartition led, long offset, ListOffsetsPartitionResponse found) {
        int epoch = offset == led.log().endOffset() ? led.leaderEpoch() : led.log().epochAt(offset);
        return found.setOffset(offset).setLeaderEpoch(epoch < 0 ? led.leaderEpoch() : epoch);
    }
}
