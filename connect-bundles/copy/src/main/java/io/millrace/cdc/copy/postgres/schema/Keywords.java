package io.millrace.cdc.copy.postgres.schema;

import java.util.regex.Pattern;

/** Keeps the meaning of a definition that one version of PostgreSQL has printed when a later version reads it. */
public final class Keywords {
    /** The words that were reserved after PostgreSQL 13. The server prints keywords in upper case. */
    private static final Pattern NEWLY_RESERVED = Pattern.compile("'[^']*'|\"[^\"]*\"|\\b(system_user)\\b");

    /** Later versions also quote these names, and print the mode IN of a procedure's parameters. */
    private static final Pattern NEWLY_QUOTED =
            Pattern.compile("('[^']*')|\"(json|json_[a-z]+|merge_action)\"|(\"[^\"]*\")|(?<=\\(|, )IN ");

    private Keywords() {}

    /** @param definition may be null */
    public static String quote(String definition) {
        return definition == null
                ? null
                : NEWLY_RESERVED.matcher(definition).replaceAll(found -> found.group(1) == null ? "$0" : "\"$1\"");
    }

    /** Whether two versions have printed the same definition. */
    public static boolean areEqual(String first, String second) {
        return first.equals(second) || comparable(first).equals(comparable(second));
    }

    private static String comparable(String definition) {
        return NEWLY_QUOTED.matcher(quote(definition)).replaceAll("$1$2$3");
    }
}
