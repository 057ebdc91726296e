package io.millrace.cli;

import io.millrace.launcher.NearestName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** What to tell of words that the command line does not know. */
final class WrongUsage {

    private static final int MISTAKES = 2;

    /** What people know by other names. */
    private static final Map<String, String> ELSEWHERE = Map.of("pub", "produce", "sub", "consume", "send", "produce", "read", "consume", "run", "start", "up", "start",
            "down", "stop");

    /** Options of Kafka's scripts that have no twin here, by command, with what to use instead. */
    private static final Map<String, Map<String, String>> INSTEAD = Map.of(
            "consume", Map.of("--property", "keys are always printed; use --format or --json for other fields", "--formatter-property", "use --format or --json",
                    "--formatter", "use --format or --json", "--key-deserializer", "use --key-as", "--value-deserializer", "use --value-as",
                    "--consumer-property", "set it in the --client-config file", "--command-property", "set it in the --client-config file",
                    "--timeout-ms", "without --follow, consume exits at the end offset", "--include", "list each topic by name"),
            "produce", Map.of("--property", "use --key-separator for keys and --header for headers", "--reader-property", "use --key-separator for keys and --header for headers",
                    "--producer-property", "set it in the --client-config file", "--command-property", "set it in the --client-config file",
                    "--compression-codec", "set compression.type in the --client-config file"),
            "reset", Map.of("--by-duration", "use --to with a duration, such as 2h", "--shift-by", "use --to with an offset"),
            "describe", Map.of("--all-groups", "'millrace group list' shows all groups"));

    private WrongUsage() {}

    static String told(ParameterException wrong) {
        CommandLine line = wrong.getCommandLine();
        String word = wrong instanceof UnmatchedArgumentException unmatched && !unmatched.getUnmatched().isEmpty() ? unmatched.getUnmatched().getFirst() : "";
        String command = line.getCommandName().substring(line.getCommandName().lastIndexOf(' ') + 1);
        String instead = INSTEAD.getOrDefault(command, Map.of()).get(word.replaceFirst("=.*", ""));
        if (instead != null) {
            return "unknown option " + word + "; " + instead;
        }
        if (word.startsWith("-")) {
            List<String> options = line.getCommandSpec().options().stream().filter(option -> !option.hidden()).flatMap(option -> Stream.of(option.names())).toList();
            return "unknown option " + word + meant(word.replaceFirst("=.*", ""), options);
        }
        List<String> commands = line.getSubcommands().keySet().stream().sorted().toList();
        if (word.isEmpty() || commands.isEmpty()) {
            return wrong.getMessage().replace('\n', ' ');
        }
        String meant = meant(word, commands);
        return "unknown command " + word + (ELSEWHERE.containsKey(word) && commands.contains(ELSEWHERE.get(word)) ? "; did you mean " + ELSEWHERE.get(word) + "?"
                : meant.isEmpty() ? "; the commands are " + String.join(", ", commands) : meant);
    }

    /** @return the end of a sentence; empty if none is like it */
    static String meant(String word, Collection<String> known) {
        String nearest = NearestName.of(word, known);
        return nearest != null && NearestName.distance(word, nearest) <= MISTAKES ? "; did you mean " + nearest + "?" : "";
    }
}
