package io.millrace.cli;

import io.millrace.cli.security.InlineClientConfig;
import io.millrace.launcher.Quantity;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The options that {@code mirror create} and {@code mirror update} share. */
final class MirrorSettings {

    private static final String BANDWIDTH = "max.bytes.per.second";

    @Option(
            names = "--client-config",
            paramLabel = "FILE",
            description = "Kafka client properties for the source, such as TLS and SASL.")
    private Path clientConfig;

    @Option(
            names = "--topics",
            paramLabel = "TOPICS",
            description = "Comma-separated names; * and .* match any text (default: all).")
    private List<String> topics;

    @Option(names = "--exclude-topics", paramLabel = "TOPICS", description = "Topics to leave out.")
    private List<String> excludedTopics;

    @Option(names = "--groups", paramLabel = "GROUPS", description = "Groups whose offsets follow (default: all).")
    private List<String> groups;

    @Option(names = "--exclude-groups", paramLabel = "GROUPS", description = "Groups to leave out.")
    private List<String> excludedGroups;

    @Option(names = "--acls", negatable = true, description = "Also follow the ACLs of these topics and groups.")
    private Boolean acls;

    @Option(names = "--schemas", negatable = true, description = "Also mirror the schema registry's topic.")
    private Boolean schemas;

    @Option(
            names = "--bandwidth",
            paramLabel = "BYTES",
            description = "The most to copy per second, such as 50MiB; 0 for no limit (default).")
    private String bandwidth;

    @Option(
            names = "--set",
            paramLabel = "KEY=VALUE",
            description = "Any setting of a mirror; see docs/operate/mirrors.md. An empty value restores the default.")
    private Map<String, String> others = new LinkedHashMap<>();

    /** Returns a modifiable request body with the settings that were given. */
    Map<String, Object> toRequest() throws IOException {
        Map<String, String> config = new LinkedHashMap<>();
        config.put("topics", join(topics));
        config.put("exclude.topics", join(excludedTopics));
        config.put("groups", join(groups));
        config.put("exclude.groups", join(excludedGroups));
        config.put("acls", Objects.toString(acls, null));
        config.put("schemas", Objects.toString(schemas, null));
        config.put(BANDWIDTH, bandwidth == null ? null : bytes(bandwidth));
        config.values().removeIf(Objects::isNull);
        for (Map.Entry<String, String> other : others.entrySet()) {
            if (config.put(other.getKey(), other.getValue()) != null) {
                throw new IOException(other.getKey() + " is specified twice; remove it from --set");
            }
        }
        Map<String, Object> request = new LinkedHashMap<>(Map.of("config", config));
        if (clientConfig != null) {
            request.put("client_config", InlineClientConfig.of(KafkaTarget.readProperties(clientConfig)));
        }
        return request;
    }

    private static String bytes(String text) throws IOException {
        String number = text.matches("\\d+") ? text : Quantity.in(BANDWIDTH, text);
        if (number == null) {
            throw new IOException(
                    "--bandwidth " + text + " is not a size such as 50MiB" + Quantity.mend(BANDWIDTH, text));
        }
        return number;
    }

    private static String join(List<String> values) {
        return values == null ? null : String.join(",", values);
    }
}
