package io.millrace.cdc;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.connect.errors.ConnectException;

/**
 * What the option {@code tables} names: tables in any spelling that somebody may have at hand, and regular expressions.
 *
 * @param named   tables that it calls by their names
 * @param include what Debezium is to capture
 */
record TableList(SequencedSet<Table.Name> named, String include) {

    private static final String IDENTIFIER = "(\"(?:[^\"]|\"\")+\"|[^\"]+?)";
    private static final Pattern QUALIFIED = Pattern.compile("(?:" + IDENTIFIER + "\\.)?(?:" + IDENTIFIER + "\\.)?" + IDENTIFIER);
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}_][\\p{L}\\p{N}_$]*");
    /** Commas split, unless they are in quotes or behind a backslash. */
    private static final Pattern ITEM = Pattern.compile("(?:\"(?:[^\"]|\"\")*\"|\\\\.|[^,\"\\\\])+");

    /** @throws ConnectException naming the table that is not there */
    static TableList of(String text, String database, Tables tables) {
        SequencedSet<Table.Name> named = new LinkedHashSet<>();
        List<String> patterns = new ArrayList<>();
        for (Matcher items = ITEM.matcher(text); items.find();) {
            String item = items.group().strip();
            if (item.isEmpty()) {
                continue;
            }
            Optional<Table> found = find(item, database, tables);
            if (found.isPresent()) {
                named.add(found.get().name());
                patterns.add(found.get().name().pattern());
            } else if (isName(item)) {
                throw new ConnectException("table " + item + " does not exist in database " + database + "; create it or remove it from the tables setting" + similar(item, tables));
            } else {
                patterns.add(item.replaceAll("\\s+", ""));
            }
        }
        return new TableList(named, String.join(",", patterns));
    }

    private static boolean isName(String item) {
        if (item.indexOf('"') >= 0) {
            return true;
        }
        for (String part : item.split("\\.", -1)) {
            if (!PLAIN.matcher(part).matches()) {
                return false;
            }
        }
        return true;
    }

    private static Optional<Table> find(String item, String database, Tables tables) {
        Optional<Table> written = tables.all().values().stream().filter(table -> table.name().toString().equals(item)).findFirst();
        Matcher parts = QUALIFIED.matcher(item);
        if (written.isPresent() || !parts.matches()) {
            return written;
        }
        if (parts.group(2) != null && !parts.group(1).replace("\"", "").equalsIgnoreCase(database)) {
            return Optional.empty();
        }
        String schema = parts.group(2) != null ? parts.group(2) : parts.group(1) != null ? parts.group(1) : "public";
        return tables.find(unquoted(schema), unquoted(parts.group(3)), schema.startsWith("\""), parts.group(3).startsWith("\""));
    }

    private static String unquoted(String identifier) {
        return identifier.startsWith("\"") ? identifier.substring(1, identifier.length() - 1).replace("\"\"", "\"") : identifier;
    }

    private static String similar(String item, Tables tables) {
        String table = item.substring(item.lastIndexOf('.') + 1).replace("\"", "").toLowerCase(Locale.ROOT);
        return tables.all().keySet().stream().filter(name -> name.table().toLowerCase(Locale.ROOT).equals(table)).findFirst()
                .map(name -> "; did you mean " + name.quoted() + "?").orElse("");
    }
}
