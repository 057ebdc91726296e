package io.millrace.broker.group;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;

/**
 * The delivery state of share partitions. Both methods block until the change is durable, are idempotent, and fail with
 * a retriable {@link ApiException}. They must not be called under a shard's lock.
 */
public interface ShareStateStore {

    void initialize(InitializeShareGroupStateRequestData request);

    void delete(DeleteShareGroupStateRequestData request);
}
