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
    private static final Set<AclOperation> USUAL = EnumSet.of(AclOperation.READ, AclOperation.WRITE, AclOperation.DESCRIBE, AclOperation.DESCRIBE_CONFIGS,
            AclOperation.IDEMPOTENT_WRITE, AclOperation.CLUSTER_ACTION);
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cntrl}\\p{Cf}\\p{Zl}\\p{Zp}]");
    private static final long REPEATED = TimeUnit.SECONDS.toNanos(10);
    private static final int MOST_REMEMBERED = 10_000;
    private static final int LONGEST = 300;
    private static final Set<Consumer<Event>> FOLLOWERS = new CopyOnWriteArraySet<>();
    private static final LongAdder LOST = new LongAdder();
    /** When each denial was last logged, because clients retry constantly. Guarded by itself. */
    private static final Map<String, Long> REFUSED = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
            return size() > MOST_REMEMBERED;
        }
    };

    /** One audit log entry. */
    public record Event(Instant time, boolean allowed, String who, String host, String what, String how) {
    }

    private Audit() {
    }

    public static void tell(Caller caller, boolean allowed, AclOperation wish, ResourceType type, String resource, String request) {
        if (allowed && USUAL.contains(wish)) {
            return;
        }
        tell(caller.name(), caller.host(), allowed, word(wish) + " " + word(type) + " " + resource, request);
    }

    /**
     * @param who the principal, or the identity that the client claimed
     * @param what the attempted action
     * @param how the request, or the reason for the denial
     */
    public static void tell(String who, String host, boolean allowed, String what, String how) {
        if (allowed || isNews(who + "\n" + host + "\n" + what)) {
            LOG.info("{} {} from {}: {} ({})", allowed ? "allowed" : "refused", line(who), host, line(what), line(how));
            if (!FOLLOWERS.isEmpty()) {
                Event event = new Event(Instant.now(), allowed, line(who), host, line(what), line(how));
                FOLLOWERS.forEach(follower -> follower.accept(event));
            }
        }
    }

    /** @param follower receives each later entry on the thread that serves the request, so it must not block */
    public static void follow(Consumer<Event> follower) {
        FOLLOWERS.add(follower);
    }

    public static void unfollow(Consumer<Event> follower) {
        FOLLOWERS.remove(follower);
    }

    /** Counts an entry that a listener had to drop. */
    public static void lost() {
        LOST.increment();
    }

    /** Returns the number of entries that listeners have dropped. */
    public static long countLost() {
        return LOST.sum();
    }

    private static boolean isNews(String refusal) {
        long now = System.nanoTime();
        synchronized (REFUSED) {
            Long last = REFUSED.get(refusal);
            if (last != null && now - last < REPEATED) {
                return false;
            }
            REFUSED.put(refusal, now);
            return true;
        }
    }

    /** Truncates user-supplied text and replaces its control characters, so that it stays on one log line. */
    public static String line(String text) {
        return CONTROL.matcher(text.length() <= LONGEST ? text : text.substring(0, LONGEST) + "...").replaceAll("?");
    }

    /** Formats one of Kafka's enum constants as lower-case words. */
    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }
}
