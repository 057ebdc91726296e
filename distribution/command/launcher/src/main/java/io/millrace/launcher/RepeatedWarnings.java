package io.millrace.launcher;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Limits each distinct warning or error of Kafka's clients to once a minute. Every client logs every connection
 * attempt, which is hundreds of lines a minute while a cluster is down. Named in {@code logback.xml}. Thread-safe.
 */
public final class RepeatedWarnings extends Filter<ILoggingEvent> {

    private static final String CLIENTS = "org.apache.kafka.clients.";
    /** The parts of a message that vary between clients and attempts. */
    private static final Pattern VARIABLE_PARTS = Pattern.compile("^(\\[[^]]*] )+|-?\\d+");

    private static final long MINUTE_MILLIS = 60_000;
    private static final int MAX_DISTINCT_MESSAGES = 200;

    private final Map<String, Long> lastLoggedAt = new HashMap<>();

    @Override
    public FilterReply decide(ILoggingEvent event) {
        if (!event.getLevel().isGreaterOrEqual(Level.WARN)
                || !event.getLoggerName().startsWith(CLIENTS)) {
            return FilterReply.NEUTRAL;
        }
        String normalized = VARIABLE_PARTS.matcher(event.getFormattedMessage()).replaceAll("");
        synchronized (lastLoggedAt) {
            Long last = lastLoggedAt.get(normalized);
            if (last != null && event.getTimeStamp() - last < MINUTE_MILLIS) {
                return FilterReply.DENY;
            }
            if (lastLoggedAt.size() == MAX_DISTINCT_MESSAGES) {
                lastLoggedAt.clear();
            }
            lastLoggedAt.put(normalized, event.getTimeStamp());
            return FilterReply.NEUTRAL;
        }
    }
}
