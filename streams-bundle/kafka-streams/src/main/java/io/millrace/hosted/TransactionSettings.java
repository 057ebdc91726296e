package io.millrace.hosted;

import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Fits the settings of a program that was written for at-least-once processing to the transactions of a job. Pure.
 *
 * @param values the job's settings
 */
record TransactionSettings(Map<String, String> values) {

    /** The default of Kafka Streams for a program that asks for transactions. */
    static final long DEFAULT_TIMEOUT_MS = 10_000;

    private static final String TIMEOUT = "transaction.timeout.ms";
    private static final String COMMIT_INTERVAL = "commit.interval.ms";
    private static final long DEFAULT_COMMIT_INTERVAL_MS = 100;
    private static final long DEFAULT_MAX_POLL_INTERVAL_MS = 300_000;
    private static final int MAX_IN_FLIGHT = 5;

    /** Returns a replacement for each client setting that rules out transactions. */
    Map<String, String> replacements() {
        Map<String, String> replacements = new TreeMap<>();
        if (text("acks", "producer.").filter(acks -> acks.matches("[01]")).isPresent()) {
            replacements.put("producer.acks", "all");
        }
        if (number("retries", "producer.").orElse(1L) == 0) {
            replacements.put("producer.retries", Integer.toString(Integer.MAX_VALUE));
        }
        if (number("max.in.flight.requests.per.connection", "producer.").orElse(1L) > MAX_IN_FLIGHT) {
            replacements.put("producer.max.in.flight.requests.per.connection", Integer.toString(MAX_IN_FLIGHT));
        }
        if (text("enable.idempotence", "producer.")
                .filter("false"::equalsIgnoreCase)
                .isPresent()) {
            replacements.put("producer.enable.idempotence", "true");
        }
        if (text("isolation.level", "consumer.")
                .filter("read_uncommitted"::equals)
                .isPresent()) {
            replacements.put("consumer.isolation.level", "read_committed");
        }
        return replacements;
    }

    /**
     * Returns the settings to add. Without transactions, only {@code max.poll.interval.ms} limits the time that a record
     * may take, so a transaction gets that long unless the job sets its timeout.
     *
     * @param maxTimeoutMs limits a timeout that the job does not set
     */
    Map<String, String> overrides(long maxTimeoutMs) {
        long needed = commitIntervalMs()
                + number("max.poll.interval.ms", "main.consumer.", "consumer.").orElse(DEFAULT_MAX_POLL_INTERVAL_MS);
        Map<String, String> overrides = replacements();
        // Kafka Streams compares the commit interval only with the prefixed key.
        overrides.put(
                "producer." + TIMEOUT,
                text(TIMEOUT, "producer.").orElse(Long.toString(Math.min(needed, maxTimeoutMs))));
        return overrides;
    }

    /** Such an interval is common without transactions, where it does not hold back the results as it would here. */
    boolean hasLongCommitInterval() {
        return commitIntervalMs() > number(TIMEOUT, "producer.").orElse(DEFAULT_TIMEOUT_MS);
    }

    private long commitIntervalMs() {
        return number(COMMIT_INTERVAL).orElse(DEFAULT_COMMIT_INTERVAL_MS);
    }

    /** Kafka Streams reports a value that is no number. */
    private Optional<Long> number(String key, String... prefixes) {
        return text(key, prefixes).filter(value -> value.matches("\\d{1,18}")).map(Long::valueOf);
    }

    /** @param prefixes those that take precedence over the plain key, strongest first */
    private Optional<String> text(String key, String... prefixes) {
        return Stream.of(prefixes)
                .map(prefix -> values.get(prefix + key))
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> Optional.ofNullable(values.get(key)))
                .map(String::strip);
    }
}
