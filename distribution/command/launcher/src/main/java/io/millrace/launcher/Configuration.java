package io.millrace.launcher;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Resolves this node's configuration: the declared defaults, then each source in turn. Pure. */
final class Configuration {

    private static final String FAMILY = ".*";
    private static final Pattern UNSEEN = Pattern.compile("^[\\s\\p{Z}\\p{Cf}]+|[\\s\\p{Z}\\p{Cf}]+$");

    private final Map<String, ConfigKey> declared;
    private final ForeignKeys foreign;
    private final Map<String, String> values = new TreeMap<>();
    private final Set<String> given = new TreeSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> passedOver = new TreeSet<>();
    private String passedOverAs = "";

    Configuration(Map<String, ConfigKey> declared) {
        this(declared, ForeignKeys.NONE);
    }

    Configuration(Map<String, ConfigKey> declared, ForeignKeys foreign) {
        this.declared = new TreeMap<>(declared);
        this.foreign = foreign;
        declared.forEach((name, key) -> {
            if (!name.endsWith(FAMILY)) {
                values.put(name, key.defaultValue());
            }
        });
    }

    /**
     * @param source how the user knows these settings, such as a file's path
     * @throws StartFailure naming the keys, the source and the mends, a line each
     */
    void apply(String source, Map<String, String> settings) throws StartFailure {
        List<String> ignored = new ArrayList<>();
        List<String> refused = new ArrayList<>();
        List<String> brokers = new ArrayList<>();
        for (Map.Entry<String, String> setting : new TreeMap<>(settings).entrySet()) {
            String name = bare(setting.getKey());
            String value = bare(setting.getValue());
            ConfigKey key = declared.get(name);
            if (key == null && foreign.isIgnored(name)) {
                ignored.add(name);
                continue;
            }
            if (key == null && foreign.mend(name) != null) {
                refused.add(source + ": " + name + " is not supported: " + foreign.mend(name));
                continue;
            }
            if (key == null) {
                key = family(name);
            }
            if (key == null && isPassedOver(name)) {
                brokers.add(name);
                continue;
            }
            if (key == null) {
                String nearest = NearestName.of(name, declared.keySet());
                refused.add(source + ": unknown setting " + name + (nearest == null ? "" : "; the closest known setting is " + nearest));
                continue;
            }
            String read = key.read(value);
            if (read == null) {
                refused.add(source + ": " + name + "=" + value + " is not " + key.expectation() + key.mend(value) + " (" + key.description() + ")");
                continue;
            }
            values.put(name, read);
            given.add(name);
        }
        if (!refused.isEmpty()) {
            throw new StartFailure(String.join("\n", refused));
        }
        if (!brokers.isEmpty()) {
            warnings.add(source + ": " + passedOverAs + ": " + String.join(", ", brokers));
        }
        if (!ignored.isEmpty()) {
            warnings.add(source + ": these Kafka settings do not apply to Millrace and are ignored (see docs/reference/configuration.md): " + String.join(", ", ignored));
        }
    }

    /** Keys of others that may stay where they are; they are named once. */
    void passOver(Set<String> names, String what) {
        passedOver.addAll(names);
        passedOver.removeAll(declared.keySet());
        passedOverAs = what;
    }

    private boolean isPassedOver(String name) {
        boolean found = passedOver.contains(name);
        for (int dot = name.lastIndexOf('.'); !found && dot > 0; dot = name.lastIndexOf('.', dot - 1)) {
            found = passedOver.contains(name.substring(0, dot) + FAMILY);
        }
        return found;
    }

    /** Whether somebody here reads the key. */
    boolean isKnown(String name) {
        return declared.containsKey(name) || foreign.mend(name) == null && !foreign.isIgnored(name) && family(name) != null;
    }

    /** Whether {@link #apply} has anything else to say about the key than that it is unknown. */
    boolean recognizes(String name) {
        return isKnown(name) || foreign.isIgnored(name) || foreign.mend(name) != null || isPassedOver(name);
    }

    /** Without what nobody sees around it: spaces of all kinds, marks without width. */
    private static String bare(String text) {
        return UNSEEN.matcher(text).replaceAll("");
    }

    /** A declaration that ends in {@code .*} is of all keys that begin so and that nobody else knows. */
    private ConfigKey family(String name) {
        ConfigKey family = null;
        for (int dot = name.lastIndexOf('.'); family == null && dot > 0; dot = name.lastIndexOf('.', dot - 1)) {
            family = declared.get(name.substring(0, dot) + FAMILY);
        }
        return family;
    }

    /** The keys that a source gave. */
    Set<String> given() {
        return given;
    }

    void warn(String warning) {
        warnings.add(warning);
    }

    /** What the user should know, in the order of sources. */
    List<String> warnings() {
        return warnings;
    }

    Map<String, String> values() {
        return Map.copyOf(values);
    }
}
