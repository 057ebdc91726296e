package io.millrace.cli;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;

/** Accepts the syntax of Kafka's tools: actions as options, and names after {@code --topic} or {@code --group}. */
final class KafkaToolSyntax {

    /** For each command, maps an option of Kafka's tool to the equivalent subcommand. */
    private static final Map<String, Map<String, String>> ACTIONS = Map.of(
            "topic",
                    Map.of(
                            "--list",
                            "list",
                            "--create",
                            "create",
                            "--describe",
                            "describe",
                            "--alter",
                            "alter",
                            "--delete",
                            "delete"),
            "group",
                    Map.of(
                            "--list",
                            "list",
                            "--describe",
                            "describe",
                            "--reset-offsets",
                            "reset",
                            "--delete",
                            "delete"),
            "acl", Map.of("--list", "list", "--add", "grant", "--remove", "revoke"));

    private KafkaToolSyntax() {}

    /** Rewrites {@code topic --list} as {@code topic list}, wherever the option is. Leaves other arguments as is. */
    static String[] withSubcommand(String... arguments) {
        Map<String, String> actions =
                arguments.length > 1 && arguments[1].startsWith("-") ? ACTIONS.get(arguments[0]) : null;
        for (int i = 1; actions != null && i < arguments.length; i++) {
            if (actions.containsKey(arguments[i])) {
                List<String> rewritten = new ArrayList<>(List.of(arguments));
                rewritten.add(1, actions.get(rewritten.remove(i)));
                return rewritten.toArray(String[]::new);
            }
        }
        return arguments;
    }

    /**
     * Returns the names given as positional parameters or with an option. Either list may be null.
     *
     * @param kind the resource type, such as {@code topic}
     * @throws ParameterException if there are none
     */
    static List<String> names(CommandLine line, String kind, List<String> parameters, List<String> options) {
        List<String> names = new ArrayList<>(parameters == null ? List.of() : parameters);
        names.addAll(options == null ? List.of() : options);
        if (names.isEmpty()) {
            throw new ParameterException(
                    line, "the " + kind + " is missing; pass its name as a parameter or with --" + kind);
        }
        return names.stream().distinct().toList();
    }

    /** Like {@link #names}, for commands that take exactly one name. */
    static String name(CommandLine line, String kind, String parameter, String option) {
        List<String> names = names(
                line, kind, parameter == null ? null : List.of(parameter), option == null ? null : List.of(option));
        if (names.size() > 1) {
            throw new ParameterException(
                    line, "this command takes one " + kind + ", not both " + parameter + " and " + option);
        }
        return names.getFirst();
    }
}
