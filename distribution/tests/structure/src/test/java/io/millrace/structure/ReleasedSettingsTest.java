package io.millrace.structure;

import io.millrace.broker.config.ClientMetricsKeys;
import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.config.TopicKeys;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The settings of nodes, topics, groups, client metrics and jobs. For connectors see {@link ReleasedConnectorsIT}. */
class ReleasedSettingsTest {

    private static final String NODE_KEYS = "MILLRACE-INF/config-keys.properties";
    private static final Path STREAMS = Path.of("../../../streams-bundle");
    /** Job settings are declared nowhere, so they are found where the engines read them. */
    private static final Pattern JOB_KEY = Pattern.compile(
            "(?:number\\(spec, |spec\\.config\\(\\)\\.(?:get|getOrDefault|containsKey)\\(|String (?:KEY|SETTING) ="
                    + " )\"([a-z.]+)\"");

    @Test
    void settingsAreTheReleasedOnes() throws IOException {
        Set<String> lines = new TreeSet<>();
        nodeKeys().forEach(key -> lines.add("node " + key));
        TopicKeys.all().forEach(key -> lines.add("topic " + key.name()));
        GroupKeys.all().forEach(key -> lines.add("group " + key.name()));
        ClientMetricsKeys.all().forEach(key -> lines.add("client-metrics " + key.name()));
        jobKeys().forEach(key -> lines.add("job " + key));
        ReleasedList.of("settings").assertMatches(lines);
    }

    private static Set<String> nodeKeys() throws IOException {
        Properties keys = new Properties();
        for (URL declarations :
                Collections.list(ReleasedSettingsTest.class.getClassLoader().getResources(NODE_KEYS))) {
            try (InputStream in = declarations.openStream()) {
                keys.load(in);
            }
        }
        return keys.stringPropertyNames();
    }

    private static Set<String> jobKeys() throws IOException {
        Set<String> keys = new TreeSet<>();
        for (String sources : List.of("engine/src/main/java", "kafka-streams/src/main/java")) {
            try (Stream<Path> files = Files.walk(STREAMS.resolve(sources))) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    JOB_KEY.matcher(Files.readString(file)).results().forEach(match -> keys.add(match.group(1)));
                }
            }
        }
        return keys;
    }
}
