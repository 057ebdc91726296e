package io.millrace.streams.flow;

import java.util.List;
import java.util.Map;

/**
 * The command line of a job that runs a {@code main} method.
 *
 * @param plugin    the plugin whose jars are the class path
 * @param mainClass empty to take it from the jars
 */
public record MainSpec(String plugin, String mainClass, List<String> args, Map<String, String> systemProperties) {

    public MainSpec {
        args = List.copyOf(args);
        systemProperties = Map.copyOf(systemProperties);
    }
}
