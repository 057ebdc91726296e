package io.millrace.broker.handler;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MirrorMarks;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DeleteRecordsRequest;
import org.apache.kafka.common.requests.DeleteRecordsResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Removes what is before an offset, and answers when the replicas in sync have done so, too. */
final class DeleteRecords implements Handler {

    private final ClusterMetadata metadata;

    /** Of one partition. */
    private record Deletion(DeleteRecordsPartitionResult result, CompletableFuture<Long> start, CompletableFuture<Errors> replicated) {

        void await(long deadline) throws InterruptedException {
            Errors error;
            try {
                error = replicated.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException _) {
                error = Errors.REQUEST_TIMED_OUT;
            } catch (ExecutionException impossible) {
                throw new IllegalStateException(impossible);
            }
            answer(error);
        }

        void answer(Errors error) {
            result.setErrorCode(error.code()).setLowWatermark(error == Errors.NONE ? start.join() : DeleteRecordsResponse.INVALID_LOW_WATERMARK);
        }
    }

    DeleteRecords(ClusterMetadata metadata) {
        this.metadata = metadata;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DELETE_RECORDS;
    }

    @Override
    public Answer handle(Call call) {
        DeleteRecordsRequestData request = call.as(DeleteRecordsRequest.class).data();
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(request.timeoutMs());
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        List<Deletion> deletions = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            DeleteRecordsTopicResult result = new DeleteRecordsTopicResult().setName(topic.name());
            for (DeleteRecordsPartition asked : topic.partitions()) {
                result.partitions().add(delete(call, new TopicPartition(topic.name(), asked.partitionIndex()), asked.offset(), deletions));
            }
            response.topics().add(result);
        }
        if (deletions.stream().allMatch(deletion -> deletion.replicated.getNow(null) == Errors.NONE)) {
            deletions.forEach(deletion -> deletion.answer(Errors.NONE));
            return Answer.now(new DeleteRecordsResponse(response));
        }
        return () -> {
            for (Deletion deletion : deletions) {
                deletion.await(deadline);
            }
            return new DeleteRecordsResponse(response);
        };
    }

    private DeleteRecordsPartitionResult delete(Call call, TopicPartition partition, long offset, List<Deletion> deletions) {
        DeleteRecordsPartitionResult result = new DeleteRecordsPartitionResult().setPartitionIndex(partition.partition())
                .setLowWatermark(DeleteRecordsResponse.INVALID_LOW_WATERMARK);
        try {
            call.check(AclOperation.DELETE, ResourceType.TOPIC, partition.topic());
            PartitionLog log = metadata.led(partition).log();
            if (Topic.isInternal(partition.topic())) {
                throw new InvalidTopicException("topic " + partition.topic() + " is internal: DeleteRecords is not allowed");
            }
            MirrorMarks.checkWritable(metadata.image(), partition.topic());
            if (!log.config().deleted()) {
                throw new PolicyViolationException(partition + " has cleanup.policy=compact: only compaction removes its records");
            }
            long high = log.highWatermark();
            long before = offset == DeleteRecordsRequest.HIGH_WATERMARK ? high : offset;
            if (before < 0 || before > high) {
                throw new OffsetOutOfRangeException(partition + " has high watermark " + high + "; cannot delete records before offset " + before);
            }
            CompletableFuture<Long> start = log.deleteBeforeAsync(before);
            deletions.add(new Deletion(result, start, start.thenCompose(_ -> metadata.deleted(log, before)).exceptionally(Errors::forException)));
            return result;
        } catch (RuntimeException refused) {
            return result.setErrorCode(Failure.of(call, partition, refused).code());
        }
    }
}
