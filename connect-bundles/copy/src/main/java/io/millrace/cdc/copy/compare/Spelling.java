package io.millrace.cdc.copy.compare;

import io.millrace.database.sql.Engine;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Removes from the SQL text of one MariaDB or MySQL server what another would print differently. */
final class Spelling {
    private static final Pattern OPERAND = Pattern.compile("`(?:[^`]++|``)*+`|'(?:[^'\\\\]++|\\\\.|'')*+'"
            + "|\\b\\d++(?:\\.\\d++)?\\b|[<=>]++|[-+*]|VIRTUAL$|STORED$|NOT ENFORCED");

    /** Versions of one kind of server also agree on these. */
    private static final Pattern OPERAND_OR_FUNCTION =
            Pattern.compile(OPERAND + "|\\b(?:and|or)\\b|\\b(?!not\\()\\w++\\(");

    private final Pattern kept;
    private final Pattern qualifier;
    private final Set<String> objects = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    private final boolean exact;
    private final Engine engine;

    /** @param exact whether both servers print expressions alike */
    Spelling(Inventory own, Inventory source, boolean exact, boolean sameKind) {
        this.kept = sameKind ? OPERAND_OR_FUNCTION : OPERAND;
        // Names, strings and comments are matched only to skip them.
        this.qualifier = Pattern.compile(
                "(?<![\\w$.@`\"])[`\"]?" + Pattern.quote(own.database.replace("`", "``"))
                        + "[`\"]?\\s*\\.\\s*(?=[`\"]((?:[^`\"]|``)++)(`\\.)?|([\\w$\\x{80}-\\x{ffff}]++))"
                        + "|`[^`]*+`|'(?:[^'\\\\]++|\\\\.)*+'|\"(?:[^\"\\\\]++|\\\\.)*+\"|/\\*.*?\\*/|(?:#|--\\s)[^\n]*+",
                Pattern.DOTALL);
        source.tables.keySet().forEach(table -> objects.add(table.name()));
        source.items.forEach(item -> objects.add(item.name()));
        this.exact = exact;
        this.engine = own.engine;
    }

    /** Removes the name of the server's own database. */
    String statement(String text) {
        return withoutIntroducers(qualifier.matcher(text).replaceAll(found -> {
            String object =
                    found.group(1) == null ? found.group(3) : found.group(1).replace("``", "`");
            return object != null && (objects.contains(object) || found.group(2) != null) ? "" : "$0";
        }));
    }

    /** MySQL prints the character set of the session that last altered a table before each string. */
    static String withoutIntroducers(String text) {
        return text.replaceAll("\\b_(utf8\\w*|latin1|ascii) ?'", "'");
    }

    /** Between versions, leaves the names, constants and those operators that no server rewrites. */
    String expression(String text) {
        if (exact) {
            return statement(text);
        }
        String plain = statement(text)
                .replaceAll("\\btrue\\b", "1")
                .replaceAll("\\bfalse\\b", "0")
                .replaceAll("\\b0 (<>|=) | (<>|=) 0\\b(?!\\.)", " ");
        return kept.matcher(plain)
                .results()
                .map(MatchResult::group)
                .filter(token -> !token.matches("=|<>"))
                .map(token -> token.startsWith("'") ? string(token) : token)
                .distinct()
                .sorted()
                .collect(Collectors.joining(" ", "(", ")"));
    }

    /** MySQL's catalog shows the UTF-8 bytes of a string in an expression as if they were Latin-1. */
    private String string(String literal) {
        String value = literal.substring(1, literal.length() - 1)
                .replace("''", "'")
                .replace("\\'", "'")
                .replace("\n", "\\n")
                .replace("\r", "\\r")
                .replace("\0", "\\0");
        String decoded = new String(value.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        return "'"
                + (engine == Engine.MYSQL
                                && value.chars().allMatch(character -> character <= 0xff)
                                && decoded.indexOf('\ufffd') < 0
                        ? decoded
                        : value)
                + "'";
    }

    static String collation(String name) {
        return name.replace("utf8_", "utf8mb3_");
    }
}
