package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.RefusedWriteException;
import java.util.concurrent.CompletionException;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.IllegalGenerationException;
import org.apache.kafka.common.errors.InvalidProducerEpochException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.common.errors.UnknownMemberIdException;
import org.apache.kafka.common.protocol.Errors;

/** Converts write errors to the exceptions that KafkaProducer throws. */
final class ProducerErrors {

    private ProducerErrors() {}

    static RuntimeException of(Appended error) {
        return exception(error.error(), error.message());
    }

    /** @param failure the failure of a future returned by the log writer */
    static RuntimeException of(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        return switch (cause) {
            case RefusedWriteException error -> exception(error.errorCode(), error.getMessage());
            case KafkaException kafkaException -> kafkaException;
            default -> new KafkaException(cause);
        };
    }

    /** Converts the failure of InitProducerId, TxnOffsetCommit or EndTxn. */
    static RuntimeException ofTransaction(Throwable failure) {
        RuntimeException error = of(failure);
        return switch (error) {
            case InvalidProducerEpochException _ -> Errors.PRODUCER_FENCED.exception();
            case UnknownMemberIdException _ -> groupMetadataMismatch(error);
            case IllegalGenerationException _ -> groupMetadataMismatch(error);
            default -> error;
        };
    }

    private static CommitFailedException groupMetadataMismatch(RuntimeException error) {
        return new CommitFailedException(
                "Transaction offset Commit failed due to consumer group metadata mismatch: " + error.getMessage());
    }

    /** Returns whether the producer remains usable once the transaction is aborted. */
    static boolean isAbortable(RuntimeException error) {
        return error instanceof CommitFailedException
                || error instanceof FencedInstanceIdException
                || error instanceof TransactionAbortableException
                || error instanceof GroupAuthorizationException;
    }

    private static RuntimeException exception(short code, String message) {
        Errors error = Errors.forCode(code);
        return message == null ? error.exception() : error.exception(message);
    }
}
