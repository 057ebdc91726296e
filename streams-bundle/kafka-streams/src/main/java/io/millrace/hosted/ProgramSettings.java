package io.millrace.hosted;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.streams.StreamsConfig;

/**
 * A job's settings after its program has changed the {@link Properties} that it was given.
 *
 * @param ignored the keys that the program changed although Millrace manages them
 * @param asksForTransactions whether the program would process exactly once outside Millrace too
 */
record ProgramSettings(Settings effective, Set<String> ignored, boolean asksForTransactions) {

    private static final String COMMIT_INTERVAL = "commit.interval.ms";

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
                    || (key.equals(COMMIT_INTERVAL) && new TransactionSettings(values).hasLongCommitInterval());
            if (isManaged && !Objects.equals(original, values.get(key))) {
                ignored.add(key);
                values.compute(key, (_, _) -> original);
            }
        }
        return new ProgramSettings(new Settings(given.job(), Map.copyOf(values)), ignored, false);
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
                new Settings(given.job(), settings.effective.values(), Map.copyOf(objects)),
                settings.ignored,
                StreamsConfig.EXACTLY_ONCE_V2.equals(requested.get(StreamsConfig.PROCESSING_GUARANTEE_CONFIG)));
    }

    private static boolean hasText(Object value) {
        return switch (value) {
            case String _, Number _, Boolean _, Class<?> _ -> true;
            case Collection<?> list -> list.stream().allMatch(ProgramSettings::hasText);
            case null, default -> false;
        };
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

    /** Returns the lines of the job's plan that name the ignored and replaced settings, if there are any. */
    String describeIgnored() {
        Map<String, String> replacements = new TransactionSettings(effective.values()).replacements();
        return (ignored.isEmpty() ? "" : "Ignored: the program sets " + ignored + ", which Millrace manages\n")
                + (replacements.isEmpty() ? "" : "Replaced: transactions need " + replacements + "\n");
    }
}
