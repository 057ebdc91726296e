package io.millrace.launcher;

import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A configuration key as a bundle declares it: {@code key = type | default | what it does}. */
record ConfigKey(String name, Type type, String defaultValue, String description) {

    private static final Pattern QUOTED = Pattern.compile("([\"'])(.*)\\1(\\s+[#!].*)?");
    private static final Pattern TEXT_IN_QUOTES = Pattern.compile("([\"'])((?:(?!\\1).)*)\\1");
    private static final Pattern COMMENT = Pattern.compile("\\s+[#!].*");

    enum Type {
        STRING("a string"), LIST("a comma-separated list"), PASSWORD("a string"), INT("an integer from -2147483648 to 2147483647"), LONG("an integer"),
        DOUBLE("a number"), BOOLEAN("true or false"),
        ADDRESS("HOST:PORT, such as 127.0.0.1:9092"), PATH("a file or directory path");

        private final String expectation;

        Type(String expectation) {
            this.expectation = expectation;
        }
    }

    /** @throws IllegalArgumentException if the declaration is not one */
    static ConfigKey parse(String name, String declaration) {
        String[] parts = declaration.split("\\|", 3);
        if (parts.length < 3) {
            throw new IllegalArgumentException("setting " + name + " is declared as '" + declaration + "'; expected: type | default | description");
        }
        for (Type type : Type.values()) {
            if (type.name().equalsIgnoreCase(parts[0].strip())) {
                return new ConfigKey(name, type, parts[1].strip(), parts[2].strip());
            }
        }
        throw new IllegalArgumentException("setting " + name + " is declared with the unknown type '" + parts[0].strip() + "'");
    }

    /**
     * Takes a value as people write it: in quotes, and what is no text with a comment behind it, or with a unit that leaves no doubt.
     *
     * @return the value as the bundles parse it; null if it is none
     */
    String read(String value) {
        // What connectors and clients are to get is theirs, quotes included.
        if (type == Type.PASSWORD || name.endsWith(".*")) {
            return value;
        }
        String bare = bare(value);
        String amount = Quantity.in(name, bare);
        String number = amount == null ? bare : amount;
        return switch (type) {
            case STRING, PASSWORD -> unquoted(value);
            case LIST -> Stream.of(unquoted(value).split(",", -1)).map(entry -> unquoted(entry.strip())).collect(Collectors.joining(","));
            case INT -> isNumber(number) && Long.parseLong(number) == (int) Long.parseLong(number) ? Long.toString(Long.parseLong(number)) : null;
            case LONG -> isNumber(number) ? Long.toString(Long.parseLong(number)) : null;
            case DOUBLE -> isDecimal(number) ? number : null;
            case BOOLEAN -> bare.equalsIgnoreCase("true") || bare.equalsIgnoreCase("false") ? bare.toLowerCase(Locale.ROOT) : null;
            case ADDRESS -> isAddress(bare) ? bare : null;
            case PATH -> isPath(value) ? value : null;
        };
    }

    /** @return what to write instead of a value that is none, where that is known; begins with a semicolon */
    String mend(String value) {
        return switch (type) {
            case INT, LONG, DOUBLE -> Quantity.mend(name, bare(value));
            case BOOLEAN -> switch (bare(value).toLowerCase(Locale.ROOT)) {
                case "yes", "on", "1", "y", "t", "enabled" -> "; use true";
                case "no", "off", "0", "n", "f", "disabled" -> "; use false";
                default -> "";
            };
            default -> "";
        };
    }

    private static String unquoted(String text) {
        Matcher quoted = TEXT_IN_QUOTES.matcher(text);
        return quoted.matches() ? quoted.group(2).strip() : text;
    }

    private static String bare(String value) {
        Matcher quoted = QUOTED.matcher(value);
        return quoted.matches() ? quoted.group(2).strip() : COMMENT.matcher(value).replaceFirst("").strip();
    }

    String expectation() {
        return type.expectation;
    }

    private static boolean isNumber(String value) {
        try {
            Long.parseLong(value);
            return true;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    private static boolean isDecimal(String value) {
        try {
            return Double.isFinite(Double.parseDouble(value));
        } catch (NumberFormatException _) {
            return false;
        }
    }

    private static boolean isAddress(String value) {
        int colon = value.lastIndexOf(':');
        if (colon < 1 || !isNumber(value.substring(colon + 1))) {
            return false;
        }
        String host = value.substring(0, colon);
        long port = Long.parseLong(value.substring(colon + 1));
        return port >= 0 && port <= 65_535 && (host.indexOf(':') < 0 || host.startsWith("[") && host.endsWith("]"));
    }

    private static boolean isPath(String value) {
        try {
            Path.of(value);
            return true;
        } catch (InvalidPathException _) {
            return false;
        }
    }
}
