package io.millrace.broker.config;

import static io.millrace.broker.config.GroupNodeKeys.INTERVALS;
import static io.millrace.broker.config.GroupNodeKeys.PROTOCOLS;
import static io.millrace.broker.config.GroupNodeKeys.TYPES;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/**
 * Removes the node's settings of consumer, share and streams groups that cannot be honoured, so that their defaults
 * apply. They do not fail the start, because files copied from Kafka contain them and earlier releases ignored them.
 * Kafka's coordinator would reject them only when the first group needs it.
 */
final class GroupSettingsFilter {

    private final Map<String, String> settings;
    private final Consumer<String> warnings;

    private GroupSettingsFilter(Map<String, String> settings, Consumer<String> warnings) {
        this.settings = new TreeMap<>(settings);
        this.warnings = warnings;
    }

    /** @param warnings receives a line for each removed setting */
    static Map<String, String> usable(Map<String, String> settings, Consumer<String> warnings) {
        GroupSettingsFilter filter = new GroupSettingsFilter(settings, warnings);
        settings.forEach(filter::checkValue);
        int size;
        // A default that replaces one setting can conflict with another.
        do {
            size = filter.settings.size();
            filter.checkRules();
        } while (filter.settings.size() < size);
        return filter.settings;
    }

    private void checkValue(String key, String value) {
        if (BrokerKeys.exists(key)
                && (key.equals(PROTOCOLS) || TYPES.stream().anyMatch(type -> key.startsWith("group." + type + ".")))) {
            try {
                settings.put(key, BrokerKeys.get(key).check(value));
            } catch (InvalidConfigurationException e) {
                remove(key, e.getMessage());
            }
        }
    }

    private void checkRules() {
        for (String type : TYPES) {
            String prefix = "group." + type + ".";
            for (String interval : INTERVALS) {
                requireOrder(prefix + "min." + interval, prefix + interval, false);
                requireOrder(prefix + interval, prefix + "max." + interval, false);
            }
            requireOrder(prefix + "heartbeat.interval.ms", prefix + "session.timeout.ms", true);
        }
        requireOrder("group.streams.num.standby.replicas", "group.streams.max.standby.replicas", false);
        require("group.consumer.assignors", value -> !value.isEmpty(), "it must name an assignor");
        require(PROTOCOLS, value -> ConfigKey.elements(value).contains("classic"), "it must contain classic");
        require(
                "group.consumer.migration.policy",
                value -> List.of("bidirectional", "upgrade", "downgrade", "disabled")
                        .contains(value.toLowerCase(Locale.ROOT)),
                "it must be bidirectional, upgrade, downgrade or disabled");
    }

    private void requireOrder(String lower, String upper, boolean strict) {
        long difference = Long.parseLong(value(upper)) - Long.parseLong(value(lower));
        if (strict ? difference <= 0 : difference < 0) {
            String rule = lower + (strict ? " must be less than " : " must not exceed ") + upper + ", but they are "
                    + value(lower) + " and " + value(upper);
            remove(lower, rule);
            remove(upper, rule);
        }
    }

    private void require(String key, Predicate<String> condition, String rule) {
        if (!condition.test(value(key))) {
            remove(key, rule);
        }
    }

    private String value(String key) {
        return settings.getOrDefault(key, BrokerKeys.get(key).defaultValue());
    }

    private void remove(String key, String reason) {
        String removed = settings.remove(key);
        if (removed != null) {
            warnings.accept(key + "=" + removed + " is ignored, and the default " + value(key) + " applies: " + reason
                    + "; correct it in millrace.properties or --set");
        }
    }
}
