package io.millrace.hosted;

import io.millrace.hosted.task.Failure;
import io.millrace.streams.flow.RecordException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApplicationRecoverableException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.apache.kafka.streams.errors.StreamsException;
import org.apache.kafka.streams.errors.internals.FailedProcessingException;

/** Translates the failure of an attempt into what Kafka Streams would give an uncaught exception handler. Pure. */
final class EngineFailures {

    private static final int MAX_CAUSES = 32;

    private EngineFailures() {}

    private static List<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .toList();
    }

    /**
     * Returns whether the program's handler is to see the failure. Kafka Streams recovers by itself when a producer is
     * fenced or a broker is away, and so does Millrace's engine.
     *
     * @param isMillrace whether the failure is from Millrace's engine; Kafka Streams reports only fatal ones
     */
    static boolean isUncaught(Throwable failure, boolean isMillrace) {
        List<Throwable> causes = causes(failure);
        if (!isMillrace || failure instanceof Error) {
            return true;
        }
        boolean isTransient = causes.stream()
                .anyMatch(cause -> cause instanceof RetriableException
                        || cause instanceof ApplicationRecoverableException
                        || cause instanceof TransactionAbortableException);
        return !isTransient && causes.stream().anyMatch(EngineFailures::isFromTask);
    }

    private static boolean isFromTask(Throwable cause) {
        return cause instanceof RecordException
                || Stream.of(cause.getStackTrace())
                        .anyMatch(frame -> frame.getClassName().startsWith(Failure.class.getPackageName()));
    }

    /** Returns a {@link StreamsException} whose cause is what the program's code has thrown. */
    static StreamsException forHandler(Throwable failure) {
        Throwable cause = causes(failure).stream()
                .filter(candidate -> candidate.getCause() == null || !isWrapper(candidate))
                .findFirst()
                .orElse(failure);
        return cause instanceof StreamsException original && !(failure instanceof RecordException)
                ? original
                : new StreamsException(Failure.line(failure), cause);
    }

    private static boolean isWrapper(Throwable failure) {
        StackTraceElement[] trace = failure.getStackTrace();
        return failure instanceof FailedProcessingException
                || (trace.length > 0 && trace[0].getClassName().startsWith("io.millrace.hosted."))
                || failure instanceof RecordException;
    }
}
