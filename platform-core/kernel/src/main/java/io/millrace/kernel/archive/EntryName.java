package io.millrace.kernel.archive;

import java.util.regex.Pattern;

/** Names inside archives, whoever wrote them: relative, and never above the archive's root. */
final class EntryName {

    /** What macOS puts beside the files, under their names. */
    private static final Pattern COMPANION = Pattern.compile("(.*/)?(__MACOSX/.*|\\._[^/]*)");
    private static final Pattern DRIVE = Pattern.compile("[A-Za-z]:.*");

    private EntryName() {}

    /** @return the name with slashes, where tools of Windows wrote backslashes */
    static String checked(String archive, String name) throws ArchiveException {
        String path = name.replace('\\', '/');
        boolean outside = path.isEmpty() || path.startsWith("/") || path.indexOf('\0') >= 0 || DRIVE.matcher(path).matches();
        for (String part : path.split("/")) {
            outside |= part.equals("..");
        }
        if (outside) {
            throw new ArchiveException(archive + ": entry '" + name + "' points outside of the archive; do not trust this file");
        }
        return path;
    }

    /** @param path relative, with slashes */
    static boolean isJar(String path) {
        return path.regionMatches(true, path.length() - 4, ".jar", 0, 4) && !COMPANION.matcher(path).matches();
    }

    /** The last part, as it can stand in a file system and in a manifest. */
    static String fileName(String path) {
        return path.substring(path.lastIndexOf('/') + 1).replaceAll("[^A-Za-z0-9_.+() -]", "_").replaceFirst("(?i)\\.jar$", ".jar");
    }
}
