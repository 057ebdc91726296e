package io.millrace.cdc.copy.apply;

import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;

/** What happens beside an {@link Applier}: the copy of the schema, verification and cutover. Thread-safe. */
public final class Migration implements AutoCloseable {

    /**
     * @param full     whether rows that an earlier comparison found equal are compared again
     * @param rowsOnly whether the schemas are not compared
     */
    public record Request(Type type, boolean full, boolean rowsOnly) {

        public enum Type {
            VERIFY,
            REPAIR,
            /** The checks of a cutover, while the source is still written. */
            CHECK,
            CUTOVER
        }

        /** @throws ConfigException if the signal has an unknown type or an invalid field */
        public static Request of(Map<String, Object> signal) {
            Type type = Stream.of(Type.values())
                    .filter(each -> each.name().toLowerCase(Locale.ROOT).equals(signal.get("type")))
                    .findFirst()
                    .orElseThrow(() ->
                            new ConfigException("unknown signal type; use verify, repair, check, cutover or cancel"));
            return new Request(
                    type,
                    flag(signal, "full") || type == Type.VERIFY || type == Type.REPAIR,
                    flag(signal, "rows_only"));
        }

        private static boolean flag(Map<String, Object> signal, String name) {
            if (signal.getOrDefault(name, false) instanceof Boolean value) {
                return value;
            }
            throw new ConfigException(name + " must be true or false");
        }
    }

    private final Applier applier;
    private final Supplier<FrameSource> topics;
    private final SchemaFollower schema;
    private final Thread schemaThread;
    /** By table id. Guarded by the schema's lock. */
    private final Map<String, IncrementalComparison.Baseline> baselines = new HashMap<>();

    /** @param topics opens another reader of the copy's topic */
    public Migration(Applier applier, Supplier<FrameSource> topics) {
        this.applier = applier;
        this.topics = topics;
        schema = new SchemaFollower(applier);
        schemaThread = Thread.ofPlatform().name("copy-schema").daemon().start(schema);
    }

    public Map<String, Object> run(Request request, Cancellation cancellation)
            throws SQLException, InterruptedException {
        schema.lock.lockInterruptibly();
        try {
            RowVerification rows =
                    new RowVerification(applier, cancellation.connections(), baselines, request.full() ? null : topics);
            Verification verification = new Verification(applier, schema, rows, request.rowsOnly());
            if (request.type() == Request.Type.CUTOVER) {
                return new Cutover(applier, schema, cancellation, request.rowsOnly()).run(verification);
            }
            verification.run(request.type() == Request.Type.REPAIR);
            return verification.toJson();
        } finally {
            schema.lock.unlock();
        }
    }

    public Applier applier() {
        return applier;
    }

    /** Returns the objects that the target lacks; empty until the schema has been copied once. */
    public Optional<List<String>> schemaWarnings() {
        return applier.status().cutoverWarnings().or(schema::warnings);
    }

    public Optional<String> schemaError() {
        return schema.error();
    }

    @Override
    public void close() {
        schemaThread.interrupt();
    }
}
