package io.millrace.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.caller.Json;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidPartitionsException;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.InvalidTimestampException;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicDeletionDisabledException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** An error response. The first three digits of its code are the HTTP status. */
final class ProxyError extends RuntimeException {

    private static final long serialVersionUID = 1L;

    static final int BAD_REQUEST = 400;
    static final int NOT_FOUND = 404;
    static final int INVALID = 422;
    static final int KAFKA_BAD_REQUEST = 40002;
    static final int UNAUTHENTICATED = 40101;
    static final int FORBIDDEN = 40301;
    static final int NO_TOPIC = 40401;
    static final int NO_PARTITION = 40402;
    static final int NO_INSTANCE = 40403;
    static final int NO_TOPIC_V3 = 40403;
    static final int FORMAT_MISMATCH = 40601;
    static final int INSTANCE_EXISTS = 40902;
    static final int ILLEGAL_STATE = 40903;
    static final int NOT_LOCKED = 40904;
    static final int INVALID_SETTING = 42204;
    static final int INVALID_SCHEMA = 42205;
    static final int INVALID_PAYLOAD = 42206;
    static final int TOO_MANY = 429;
    static final int KAFKA = 50002;
    static final int KAFKA_RETRIABLE = 50003;

    private final int code;

    ProxyError(int code, String message) {
        super(message);
        this.code = code;
    }

    /** Maps a Kafka client's exception to the error code that Confluent's proxy uses. */
    static ProxyError of(Throwable thrown) {
        return thrown instanceof ProxyError error
                ? error
                : new ProxyError(codeOf(thrown), String.valueOf(thrown.getMessage()));
    }

    private static int codeOf(Throwable thrown) {
        return switch (thrown) {
            case UnknownTopicOrPartitionException _ -> NO_TOPIC;
            case GroupIdNotFoundException _ -> NOT_FOUND;
            case AuthenticationException _ -> UNAUTHENTICATED;
            case AuthorizationException _ -> FORBIDDEN;
            case RecordTooLargeException _ -> 413;
            case SerializationException _ -> INVALID;
            // Covers an invalid topic name, replication factor, record or setting.
            case InvalidConfigurationException _,
                    TopicExistsException _,
                    InvalidPartitionsException _,
                    InvalidReplicaAssignmentException _,
                    InvalidRequestException _,
                    PolicyViolationException _,
                    TopicDeletionDisabledException _,
                    InvalidTimestampException _,
                    OffsetMetadataTooLarge _ -> KAFKA_BAD_REQUEST;
            // This is how a producer reports an unknown topic.
            case TimeoutException _
            when String.valueOf(thrown.getMessage()).contains("not present in metadata") -> NO_TOPIC;
            case RetriableException _ -> KAFKA_RETRIABLE;
            case KafkaException _ -> KAFKA;
            default -> 500;
        };
    }

    /** The v3 API uses a different code for an unknown topic. */
    ProxyError inVersion3() {
        return code == NO_TOPIC ? new ProxyError(NO_TOPIC_V3, getMessage()) : this;
    }

    int code() {
        return code;
    }

    static int status(int code) {
        int status = code;
        while (status > 999) {
            status /= 10;
        }
        return status;
    }

    HttpAnswer toResponse(String type) {
        return Json.response(status(code), type, json());
    }

    ObjectNode json() {
        return Json.object().put("error_code", code).put("message", getMessage());
    }
}
