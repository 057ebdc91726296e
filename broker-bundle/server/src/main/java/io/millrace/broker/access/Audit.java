package io.millrace.broker.access;

import java.time.Instant;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The audit log: one line per allowed or denied action, written to the logger {@code millrace.audit}. Routine
 * operations, such as reading and writing records, are logged only when denied. Repeated denials are rate-limited.
 * Thread-safe.
 */
public final class Audit {

    private static final Logger LOG = LoggerFactory.getLogger("millrace.audit");
    private static final Set<AclOperation> ROUTINE_OPERATIONS = EnumSet.of(
            AclOperation.READ,
            AclOperation.WRITE,
            AclOperation.DESCRIBE,
            AclOperation.DESCRIBE_CONFIGS,
            AclOperation.IDEMPOTENT_WRITE,
            AclOperation.CLUSTER_ACTION);
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}\\p{Cf}\\p{Zl}\\p{Zp}]");
    private static final long REPEAT_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_TRACKED_DENIALS = 10_000;
    private static final int MAX_LENGTH = 300;
    private static final Set<Consumer<Event>> LISTENERS = new CopyOnWriteArraySet<>();
    private static final LongAdder LOST = new LongAdder();
    /** When each denial was last logged, because clients retry constantly. Guarded by itself. */
    private static final Map<String, Long> LAST_DENIALS = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MAX_TRACKED_DENIALS;
        }
    };

    /** One audit log entry. */
    public record Event(Instant time, boolean allowed, String principal, String host, String action, String detail) {}

    private Audit() {}

    public static void log(
            Caller caller,
            boolean allowed,
            AclOperation operation,
            ResourceType type,
            String resource,
            String request) {
        if (allowed && ROUTINE_OPERATIONS.contains(operation)) {
            return;
        }
        log(
                caller.name(),
                caller.host(),
                allowed,
                displayName(operation) + " " + displayName(type) + " " + resource,
                request);
    }

    /**
     * @param principal the principal, or the identity that the client claimed
     * @param action the attempted action
     * @param detail the request, or the reason for the denial
     */
    public static void log(String principal, String host, boolean allowed, String action, String detail) {
        if (allowed || shouldLog(principal + "\n" + host + "\n" + action)) {
            LOG.info(
                    "{} {} from {}: {} ({})",
                    allowed ? "allowed" : "refused",
                    sanitize(principal),
                    host,
                    sanitize(action),
                    sanitize(detail));
            if (!LISTENERS.isEmpty()) {
                Event event = new Event(
                        Instant.now(), allowed, sanitize(principal), host, sanitize(action), sanitize(detail));
                LISTENERS.forEach(listener -> listener.accept(event));
            }
        }
    }

    /** @param listener receives each later entry on the thread that serves the request, so it must not block */
    public static void addListener(Consumer<Event> listener) {
        LISTENERS.add(listener);
    }

    public static void removeListener(Consumer<Event> listener) {
        LISTENERS.remove(listener);
    }

    /** Counts an entry that a listener had to drop. */
    public static void recordLost() {
        LOST.increment();
    }

    /** Returns the number of entries that listeners have dropped. */
    public static long lostCount() {
        return LOST.sum();
    }

    private static boolean shouldLog(String denial) {
        long now = System.nanoTime();
        synchronized (LAST_DENIALS) {
            Long last = LAST_DENIALS.get(denial);
            if (last != null && now - last < REPEAT_INTERVAL_NANOS) {
                return false;
            }
            LAST_DENIALS.put(denial, now);
            return true;
        }
    }

    /** Truncates user-supplied text and replaces its control characters, so that it stays on one log line. */
    public static String sanitize(String text) {
        return CONTROL.matcher(text.length() <= MAX_LENGTH ? text : text.substring(0, MAX_LENGTH) + "...")
                .replaceAll("?");
    }

    /** Formats one of Kafka's enum constants as lower-case words. */
    static String displayName(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
