package io.millrace.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Reads the command line of {@code start} where it is plain: known options, each once and with a value that nobody can take for something else.
 * Everything else is picocli's, mistakes and help included. A node that comes back is spared it, since it takes a tenth of the start's
 * processor time: it makes classes to read annotations with.
 */
final class PlainStart {

    private PlainStart() {}

    /** @return null if picocli has to look at it */
    static Start of(String... words) {
        if (words.length == 0 || !words[0].equals("start")) {
            return null;
        }
        Start start = new Start();
        Set<String> seen = new HashSet<>();
        for (int i = 1; i < words.length; i++) {
            int equals = words[i].startsWith("--") ? words[i].indexOf('=') : -1;
            String option = equals < 0 ? words[i] : words[i].substring(0, equals);
            if (!option.equals("--set") && !seen.add(option)) {
                return null;
            }
            if (words[i].equals("--background")) {
                start.background = true;
                continue;
            }
            if (words[i].equals("--secure")) {
                start.secure = true;
                continue;
            }
            if (equals < 0) {
                i++;
            }
            String value = i == words.length ? "" : words[i].substring(equals + 1);
            if (!isPlain(value) || !set(start, option, value)) {
                return null;
            }
        }
        return start;
    }

    /** Not another option, a file of options or something in quotes. */
    private static boolean isPlain(String value) {
        return !value.isEmpty() && value.charAt(0) != '-' && value.charAt(0) != '@' && value.indexOf('"') < 0;
    }

    /** {@code --once} is left out: the recorded start is to know picocli, for the other commands. */
    private static boolean set(Start start, String option, String value) {
        try {
            switch (option) {
                case "--data" -> start.data = Path.of(value);
                case "--etc" -> start.etc = Path.of(value);
                case "--plugins" -> start.plugins = Path.of(value);
                case "--listen" -> start.listen = value;
                case "--http" -> start.http = value;
                case "--join" -> start.join = value;
                case "--kafka" -> start.kafka = value;
                case "--connect-distributed" -> start.worker = Path.of(value);
                case "--set" -> {
                    int equals = value.indexOf('=');
                    if (equals < 1 || equals == value.length() - 1) {
                        return false;
                    }
                    start.settings.put(value.substring(0, equals), value.substring(equals + 1));
                }
                default -> {
                    return false;
                }
            }
            return true;
        } catch (InvalidPathException _) {
            return false;
        }
    }
}
