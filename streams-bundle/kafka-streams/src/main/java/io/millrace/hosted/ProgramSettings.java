package io.millrace.hosted;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A job's settings after its program has changed the {@link Properties} that it was given.
 *
 * @param ignored the keys that the program changed although Millrace manages them
 */
record ProgramSettings(Settings effective, Set<String> ignored) {

    private static final String COMMIT_INTERVAL = "commit.interval.ms";
    private static final long DEFAULT_TRANSACTION_TIMEOUT_MS = 10_000;

    /** @throws IllegalArgumentException if a value has no string form that Kafka would parse */
    static ProgramSettings of(Settings given, Properties changed) {
        Map<String, String> values = new HashMap<>();
        changed.forEach((key, value) -> values.put(key.toString(), text(key, value)));
        Set<String> keys = new TreeSet<>(values.keySet());
        keys.addAll(given.values().keySet());
        Set<String> ignored = new TreeSet<>();
        for (String key : keys) {
            String original = given.values().get(key);
            boolean isManaged = Settings.isManaged(Settings.withoutClientPrefix(key))
                    || (key.equals(COMMIT_INTERVAL) && exceedsDefaultTransactionTimeout(values));
            if (isManaged && !Objects.equals(original, values.get(key))) {
                ignored.add(key);
                values.compute(key, (_, _) -> original);
            }
        }
        return new ProgramSettings(new Settings(given.job(), Map.copyOf(values)), ignored);
    }

    /** @param requested the properties of a main method, which may have values of any type */
    static ProgramSettings ofMain(Settings given, Map<String, Object> requested) {
        Properties changed = given.properties();
        requested.forEach((key, value) -> {
            if (value != null) {
                changed.put(key, hasText(value) ? value : value.getClass());
            }
        });
        ProgramSettings settings = of(given, changed);
        Map<String, Object> objects = new HashMap<>(requested);
        objects.values().removeIf(value -> value == null || value instanceof String);
        objects.keySet().removeIf(key -> settings.ignored.contains(key) || Settings.isManaged(key));
        return new ProgramSettings(
                new Settings(given.job(), settings.effective.values(), Map.copyOf(objects)), settings.ignored);
    }

    private static boolean hasText(Object value) {
        return switch (value) {
            case String _, Number _, Boolean _, Class<?> _ -> true;
            case Collection<?> list -> list.stream().allMatch(ProgramSettings::hasText);
            case null, default -> false;
        };
    }

    /** Such an interval is valid in a program written for at-least-once processing, but not with transactions. */
    private static boolean exceedsDefaultTransactionTimeout(Map<String, String> values) {
        String interval = values.getOrDefault(COMMIT_INTERVAL, "").strip();
        return interval.matches("\\d{1,18}")
                && Long.parseLong(interval) > DEFAULT_TRANSACTION_TIMEOUT_MS
                && values.keySet().stream()
                        .map(Settings::withoutClientPrefix)
                        .noneMatch("transaction.timeout.ms"::equals);
    }

    private static String text(Object key, Object value) {
        return switch (value) {
            case String _, Number _, Boolean _ -> value.toString();
            case Class<?> type -> type.getName();
            case Collection<?> list ->
                list.stream().map(element -> text(key, element)).collect(Collectors.joining(","));
            default ->
                throw new IllegalArgumentException("it sets " + key + " to a "
                        + value.getClass().getName() + "; use a string, number, boolean, class or list");
        };
    }

    /** Returns a line for the job's plan, or an empty string if no setting is ignored. */
    String describeIgnored() {
        return ignored.isEmpty() ? "" : "Ignored: the program sets " + ignored + ", which Millrace manages\n";
    }
}
