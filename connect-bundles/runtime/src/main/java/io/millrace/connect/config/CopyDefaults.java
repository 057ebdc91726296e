package io.millrace.connect.config;

import java.util.Map;

/** The runtime's settings that every database copy needs, so that its configuration names only the databases. */
public final class CopyDefaults {

    public static final String CONNECTOR_CLASS = "io.millrace.cdc.copy.CopyConnector";

    private static final String BYTES = "org.apache.kafka.connect.converters.ByteArrayConverter";

    private CopyDefaults() {}

    public static boolean isCopy(Map<String, String> config) {
        String name = config.get(ConnectorConfig.CONNECTOR_CLASS);
        return CONNECTOR_CLASS.equals(name) || "CopyConnector".equals(name);
    }

    static void addTo(Map<String, String> config) {
        if (isCopy(config)) {
            Map.of("tasks.max", "2", ConnectorConfig.KEY_CONVERTER, BYTES, ConnectorConfig.VALUE_CONVERTER, BYTES)
                    .forEach(config::putIfAbsent);
        }
    }
}
