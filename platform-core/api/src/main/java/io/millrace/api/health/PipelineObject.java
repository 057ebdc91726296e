package io.millrace.api.health;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Something that a user has created and that moves records, under the user's name for it. Anyone who may read the node's
 * status sees it, so no text in it may quote a row, a record or a secret.
 *
 * @param subtitle its type in a few words, such as {@code PostgreSQL} or {@code JdbcSinkConnector}; may be empty
 * @param state such as {@code RUNNING}, {@code PAUSED} or {@code FAILED}
 * @param inputs the topics, objects and external systems that it reads
 * @param outputs the topics and external systems that it writes and that users should see
 * @param parts the connectors, jobs, topics and groups that implement it. They are hidden by default, and an input or
 *     output that names one stands for this object
 * @param time when the figures were read
 */
public record PipelineObject(
        Ref ref,
        String subtitle,
        String state,
        List<Ref> inputs,
        List<Ref> outputs,
        List<Ref> parts,
        Progress progress,
        Optional<Problem> problem,
        Instant time) {

    public PipelineObject {
        inputs = List.copyOf(inputs);
        outputs = List.copyOf(outputs);
        parts = List.copyOf(parts);
    }

    public enum Kind {
        SOURCE,
        TABLE,
        VIEW,
        SINK,
        COPY,
        MIRROR,
        QUEUE,
        CONNECTOR,
        JOB,
        TOPIC,
        GROUP,
        /** A database, a table in one, or another Kafka cluster. Its name holds no credentials. */
        EXTERNAL
    }

    public record Ref(Kind kind, String name) {}

    /**
     * The kernel derives rates and freshness from a series of these.
     *
     * @param position the records processed so far, such as a sum of committed offsets; -1 if unknown. A decrease counts
     *     as a restart
     * @param lag the records that wait, in the same unit; 0 when it has caught up, and -1 if unknown
     * @param delay how far it is behind its inputs, if it can measure that itself
     */
    public record Progress(long position, long lag, Optional<Duration> delay) {
        public static final Progress UNKNOWN = new Progress(-1, -1);

        public Progress(long position, long lag) {
            this(position, lag, Optional.empty());
        }
    }

    /**
     * What is wrong with the object itself. Waiting for an input is not its problem; the kernel derives that.
     *
     * @param stuck whether it has stopped advancing, as opposed to advancing with an incomplete result
     * @param cause a clause in lower case, without a final period
     * @param fix what the user should do, in the same form
     */
    public record Problem(boolean stuck, String cause, String fix) {

        /** Splits a message of the form "cause; fix". One without a semicolon is the cause, and gets the default fix. */
        public static Problem parse(boolean stuck, String message, String defaultFix) {
            String[] clauses = message.split("; ", 2);
            return new Problem(stuck, clauses[0], clauses.length == 2 ? clauses[1] : defaultFix);
        }
    }
}
