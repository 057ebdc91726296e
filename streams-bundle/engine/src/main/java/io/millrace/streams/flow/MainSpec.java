package io.millrace.streams.flow;

import java.util.List;
import java.util.Map;

/**
 * The command line of a job that runs a {@code main} method.
 *
 * @param plugin    the plugin whose jars are the class path
 * @param mainClass empty to take it from the jars
 * @param env       environment variables, which the program sees in addition to the node's
 */
public record MainSpec(
        String plugin,
        String mainClass,
        List<String> args,
        Map<String, String> systemProperties,
        Map<String, String> env) {

    public MainSpec {
        args = List.copyOf(args);
        systemProperties = Map.copyOf(systemProperties);
        env = Map.copyOf(env);
    }

    public MainSpec(String plugin, String mainClass, List<String> args, Map<String, String> systemProperties) {
        this(plugin, mainClass, args, systemProperties, Map.of());
    }
}
