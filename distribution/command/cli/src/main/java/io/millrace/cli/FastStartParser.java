package io.millrace.cli;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;

/**
 * Parses a simple {@code start} command line without picocli: known options, each given once, with unambiguous values.
 * Everything else, including errors and help, is left to picocli. This shortens restarts: picocli generates classes to
 * read annotations, which takes a tenth of the startup CPU time.
 */
final class FastStartParser {

    private FastStartParser() {}

    /** @return null if picocli must parse the arguments */
    static Start parse(String... arguments) {
        if (arguments.length == 0 || !arguments[0].equals("start")) {
            return null;
        }
        Start start = new Start();
        Set<String> seen = new HashSet<>();
        for (int i = 1; i < arguments.length; i++) {
            int equals = arguments[i].startsWith("--") ? arguments[i].indexOf('=') : -1;
            String option = equals < 0 ? arguments[i] : arguments[i].substring(0, equals);
            if (!option.equals("--set") && !seen.add(option)) {
                return null;
            }
            if (arguments[i].equals("--background")) {
                start.background = true;
                continue;
            }
            if (arguments[i].equals("--secure")) {
                start.secure = true;
                continue;
            }
            if (equals < 0) {
                i++;
            }
            String value = i == arguments.length ? "" : arguments[i].substring(equals + 1);
            if (!isSimpleValue(value) || !set(start, option, value)) {
                return null;
            }
        }
        return start;
    }

    /** Returns whether the value is not another option, an argument file or quoted text. */
    private static boolean isSimpleValue(String value) {
        return !value.isEmpty() && value.charAt(0) != '-' && value.charAt(0) != '@' && value.indexOf('"') < 0;
    }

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
