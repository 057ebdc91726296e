package io.millrace.api.objects;

/** The keys that every store accepts, and that cannot leave its prefix. */
final class Keys {

    /** The directory of a {@link DirectoryStore}'s own files. */
    static final String RESERVED = ".millrace";

    private Keys() {}

    static String check(String key) {
        for (String name : key.split("/", -1)) {
            if (name.isEmpty()
                    || name.equals(".")
                    || name.equals("..")
                    || name.equals(RESERVED)
                    || name.chars().anyMatch(c -> c == '\\' || Character.isISOControl(c))) {
                throw new IllegalArgumentException("invalid object key '" + key.replaceAll("\\p{Cntrl}", "?")
                        + "'; use names separated by single slashes, other than '.', '..' and '" + RESERVED + "'");
            }
        }
        return key;
    }

    static String checkPrefix(String prefix) {
        if (!prefix.isEmpty()) {
            if (!prefix.endsWith("/")) {
                throw new IllegalArgumentException("invalid key prefix '" + prefix + "'; end it with a slash");
            }
            check(prefix.substring(0, prefix.length() - 1));
        }
        return prefix;
    }
}
