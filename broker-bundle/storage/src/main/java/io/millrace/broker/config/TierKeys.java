package io.millrace.broker.config;

import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.InvalidConfigurationException;

/** The rules between the settings of tiered storage (KIP-405, KIP-950, KIP-1241). All take the values in force. */
public final class TierKeys {

    public static final String URL = "remote.storage.url";
    public static final String ENABLE = "remote.storage.enable";

    private static final long INHERITED = -2;

    private TierKeys() {}

    public static boolean isEnabled(Map<String, String> topic) {
        return Boolean.parseBoolean(topic.get(ENABLE));
    }

    public static boolean hasStore(NodeSettings node) {
        return !node.value(URL).isBlank();
    }

    /** @throws InvalidConfigurationException naming the settings and the fix */
    static void checkTopic(Map<String, String> values) {
        if (!isEnabled(values)) {
            return;
        }
        if (values.get("cleanup.policy").contains("compact")) {
            throw new InvalidConfigurationException(ENABLE + "=true cannot be combined with cleanup.policy="
                    + values.get("cleanup.policy") + ": compacted topics cannot be tiered; set cleanup.policy=delete");
        }
        checkLimits(values, Boolean.parseBoolean(values.get("remote.log.copy.disable")));
    }

    /** Checks a node's topic defaults, if it has a store. */
    public static void checkDefaults(NodeSettings node) {
        if (hasStore(node)) {
            checkLimits(node.topicDefaults(), false);
        }
    }

    private static void checkLimits(Map<String, String> values, boolean copyDisabled) {
        for (String unit : List.of("bytes", "ms")) {
            long whole = Long.parseLong(values.get("retention." + unit));
            long local = Long.parseLong(values.get("local.retention." + unit));
            long lag = Long.parseLong(values.get("remote.copy.lag." + unit));
            String localSetting = "local.retention." + unit + "=" + local;
            String wholeSetting = "retention." + unit + "=" + whole;
            if (whole >= 0 && (local == -1 || local > whole)) {
                throw new InvalidConfigurationException(localSetting + " keeps more than " + wholeSetting
                        + ", which covers both tiers; lower the first or raise the second");
            }
            long effective = local == INHERITED ? whole : local;
            if (effective >= 0 && lag > effective) {
                throw new InvalidConfigurationException("remote.copy.lag." + unit + "=" + lag + " is greater than "
                        + (local == INHERITED ? wholeSetting : localSetting) + "; lower the first or raise the second");
            }
            if (copyDisabled && effective != whole) {
                throw new InvalidConfigurationException("remote.log.copy.disable=true cannot be combined with "
                        + localSetting + ", because nothing is uploaded; set it to -2 or to " + wholeSetting);
            }
        }
    }
}
