package io.millrace.structure;

import io.millrace.broker.config.ClientMetricsKeys;
import io.millrace.broker.config.ConfigKey;
import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.config.TopicKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The settings of nodes, topics, groups, client metrics, jobs and registry converters, with their defaults. For
 * connectors see {@link ReleasedConnectorsIT}.
 */
class ReleasedSettingsTest {

    /** Job settings are declared nowhere, so they are found where the engines read them. */
    private static final Pattern JOB_KEY =
            Pattern.compile("(?:number\\(spec, |(?:spec|setup)\\.config\\(\\)\\.(?:get|getOrDefault|containsKey)\\("
                    + "|values\\(\\)\\.getOrDefault\\()([^,)]+)(?:, ([^,)]+))?");

    private final Set<String> lines = new TreeSet<>();

    @Test
    void settingsAndTheirDefaultsAreTheReleasedOnes() throws IOException, ReflectiveOperationException {
        forEachDeclaration("config-keys", (key, parts) -> add("node " + key, parts[1].strip()));
        // A file with an ignored setting starts a node, so rejecting the setting later is a break, too.
        forEachDeclaration("foreign-keys", (key, parts) -> {
            if (parts[0].strip().equals("ignored")) {
                lines.add("node " + key);
            }
        });
        NodeSettings node = NodeSettings.of(Map.of());
        for (ConfigKey key : TopicKeys.all()) {
            add("topic " + key.name(), node.topicDefaults().get(key.name()));
        }
        GroupKeys.all().forEach(key -> add("group " + key.name(), GroupKeys.value(key.name(), Map.of(), node)));
        ClientMetricsKeys.all().forEach(key -> add("client-metrics " + key.name(), key.defaultValue()));
        lines.addAll(SourceSettings.find("job", JOB_KEY, "streams-bundle/engine", "streams-bundle/kafka-streams"));
        addRegistryConverters();
        ReleasedList.of("settings").assertMatches(lines);
    }

    private void add(String setting, String defaultValue) {
        lines.addAll(ReleasedList.withDefault(setting, defaultValue));
    }

    /** Reads each bundle's file by itself, because two bundles can give one key different defaults. */
    private static void forEachDeclaration(String name, BiConsumer<String, String[]> action) throws IOException {
        ClassLoader loader = ReleasedSettingsTest.class.getClassLoader();
        for (URL file : Collections.list(loader.getResources("MILLRACE-INF/" + name + ".properties"))) {
            Properties keys = new Properties();
            try (InputStream in = file.openStream()) {
                keys.load(in);
            }
            for (String key : keys.stringPropertyNames()) {
                action.accept(key, keys.getProperty(key).split("\\|", 3));
            }
        }
    }

    /** These converters have no {@code ConfigDef}, so a node does not report their settings. */
    private void addRegistryConverters() throws ReflectiveOperationException {
        String type = "io.millrace.schemas.connect.ConverterSettings";
        SourceSettings.table(type, "COMMON").keySet().forEach(key -> lines.add("registry-converter " + key));
        SourceSettings.table(type, "BY_FORMAT").forEach((format, keys) -> {
            for (Object key : ((Map<?, ?>) keys).keySet()) {
                lines.add("registry-converter " + format + " " + key);
            }
        });
    }
}
