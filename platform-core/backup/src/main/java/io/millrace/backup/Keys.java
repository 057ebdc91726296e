package io.millrace.backup;

import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;

/** The names of a repository's objects. */
final class Keys {

    /** Format 1 has its manifest under this key, so its releases find the version and reject later formats. */
    static final String CATALOG = "manifest";

    /** A run has an empty object here from its first write until it has cleaned up. */
    static final String RUNS = "runs/";

    private static final String OBJECTS = "objects/";

    /** The last two are those of format 1. */
    static final List<String> DATA = List.of(OBJECTS, "logs/", "files/");

    private static final Pattern DATA_KEY =
            Pattern.compile("objects/\\d{1,18}-[\\w-]+|logs/[\\w-]+\\.log|files/[\\w-]+(\\.tmp)?");

    private Keys() {}

    static void check(String key) {
        if (!key.equals(CATALOG) && !isData(key)) {
            throw new IllegalArgumentException("'" + key + "' is not a valid name in a backup");
        }
    }

    static boolean isData(String key) {
        return DATA_KEY.matcher(key).matches();
    }

    /** @param sequence that of the catalog which the writer intends to replace */
    static String newObject(long sequence, UUID random) {
        return OBJECTS + sequence + "-" + random.toString().substring(19);
    }

    static long sequence(String dataKey) {
        return dataKey.startsWith(OBJECTS) ? Long.parseLong(dataKey, OBJECTS.length(), dataKey.indexOf('-'), 10) : 0;
    }
}
