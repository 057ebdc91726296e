package io.millrace.broker.handler;

import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;

/**
 * Rejects the consumer group protocol (KIP-848), like a Kafka broker on which it is disabled. The API is advertised
 * because librdkafka otherwise retries silently forever, whereas it treats this error as fatal.
 */
final class ConsumerGroupHeartbeat implements Handler {

    @Override
    public ApiKeys api() {
        return ApiKeys.CONSUMER_GROUP_HEARTBEAT;
    }

    @Override
    public Answer handle(Call call) {
        return Answer.now(new ConsumerGroupHeartbeatResponse(new ConsumerGroupHeartbeatResponseData()
                .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                .setErrorMessage("group.protocol=consumer is not supported; set group.protocol=classic")));
    }
}
