package io.millrace.sql.type;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The schemas in which a name without a schema is looked up.
 *
 * @param schemas as listed in the setting, whether they exist or not
 */
public record SearchPath(List<String> schemas) {

    /** Stored queries are read with this one. */
    public static final SearchPath DEFAULT = new SearchPath(List.of(RelationName.DEFAULT_SCHEMA));

    public static final String SETTING = "search_path";
    public static final String CATALOG = "pg_catalog";

    private static final Pattern ITEM =
            Pattern.compile("\\s*+(?:\"((?:[^\"]++|\"\")*+)\"|([^\\s,\"][^\\s,]*+))\\s*+(?:,(?!$)|$)");

    /** @param user what {@code $user} stands for */
    public static SearchPath parse(String text, String user) {
        List<String> schemas = new ArrayList<>();
        Matcher item = ITEM.matcher(text);
        for (int at = 0; at < text.length() && !text.isBlank(); at = item.end()) {
            if (!item.region(at, text.length()).lookingAt()) {
                throw SqlState.INVALID_PARAMETER_VALUE.error(
                        "invalid value for parameter \"search_path\": expected names separated by commas");
            }
            String name =
                    item.group(1) != null ? item.group(1).replace("\"\"", "\"") : Identifiers.lowerCase(item.group(2));
            schemas.add(name.equals("$user") ? user : name);
        }
        return new SearchPath(schemas.stream().distinct().toList());
    }

    /** The system catalogs come first, unless the path gives them another place. */
    public List<String> searched() {
        List<String> searched = new ArrayList<>(schemas);
        if (!searched.contains(CATALOG)) {
            searched.addFirst(CATALOG);
        }
        return searched;
    }

    /** Returns what a name may stand for, in the order of precedence. */
    public Stream<RelationName> candidates(String name) {
        return searched().stream().map(schema -> new RelationName(schema, name));
    }
}
