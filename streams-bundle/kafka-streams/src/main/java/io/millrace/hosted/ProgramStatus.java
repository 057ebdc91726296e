package io.millrace.hosted;

import io.millrace.hosted.task.Failure;
import io.millrace.streams.flow.MainProcess.Phase;
import io.millrace.streams.flow.MainProcess.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * What is known of a running main method, from which follows what its supervisor does. Pure.
 *
 * @param exitStatus    present if it has called {@code System.exit}, or has no thread left that keeps a JVM alive
 * @param mainFailure   the exception that has ended {@code main}
 * @param rejection     the last thing that it was not allowed to do
 * @param clientFailure of a {@code KafkaStreams} object that the program has not replaced
 * @param hasStarted    whether it has ever started a {@code KafkaStreams} object
 * @param isProcessing  whether one is started and has not yet stopped
 */
record ProgramStatus(
        OptionalInt exitStatus,
        Optional<Throwable> mainFailure,
        Optional<String> rejection,
        Optional<ClientFailure> clientFailure,
        boolean hasStarted,
        boolean isProcessing) {

    /** How long a program has to replace a failed {@code KafkaStreams} object, or to exit. */
    static final Duration GRACE = Duration.ofSeconds(3);

    /**
     * @param isFinal whether a restart of the program is not wanted or cannot help
     * @param atNanos a reading of {@link System#nanoTime}
     */
    record ClientFailure(Throwable cause, boolean isFinal, long atNanos) {}

    Status at(long nowNanos) {
        if (clientFailure.isPresent()) {
            ClientFailure failure = clientFailure.get();
            boolean mayRecover = exitStatus.isEmpty() && nowNanos - failure.atNanos() < GRACE.toNanos();
            return new Status(
                    mayRecover ? Phase.FAILING : failure.isFinal() ? Phase.REJECTED : Phase.CRASHED,
                    Failure.line(failure.cause()),
                    failure.cause());
        }
        Throwable thrown = mainFailure.orElse(null);
        if (exitStatus.isEmpty() && (thrown == null || isProcessing)) {
            return new Status(Phase.ALIVE, thrown == null ? "" : describe(thrown), thrown);
        }
        if (thrown == null && exitStatus.getAsInt() == 0 && hasStarted) {
            return new Status(Phase.FINISHED, "the program has exited with status 0", null);
        }
        // A program that has caught a rejection and gone on may fail for another reason later.
        if (rejection.isPresent()
                && (!hasStarted || (thrown != null && Failure.line(thrown).contains(rejection.get())))) {
            return new Status(Phase.REJECTED, rejection.get(), thrown);
        }
        if (thrown != null) {
            return new Status(isMissingCode(thrown) ? Phase.REJECTED : Phase.CRASHED, describe(thrown), thrown);
        }
        return exitStatus.getAsInt() == 0
                ? new Status(Phase.REJECTED, "the program has ended without starting KafkaStreams; see the log", null)
                : new Status(Phase.CRASHED, "the program has exited with status " + exitStatus.getAsInt(), null);
    }

    private static boolean isMissingCode(Throwable thrown) {
        return thrown instanceof LinkageError && !(thrown instanceof ExceptionInInitializerError);
    }

    private static String describe(Throwable thrown) {
        String text = "main() threw " + thrown.getClass().getName() + ": " + Failure.line(thrown);
        if (isMissingCode(thrown) && text.matches(".*org[./]apache[./]kafka.*")) {
            return text + "; the node has Kafka 4, so build the program against that version";
        }
        return thrown instanceof NoClassDefFoundError
                ? text + "; run a jar that includes its libraries, or a directory with all jars"
                : text;
    }
}
