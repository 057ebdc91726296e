package io.millrace.jdbc.driver;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reduces a JDBC URL of any driver to the database's location. When in doubt, it removes more. */
final class RedactedUrl {

    private static final Pattern SCHEME =
            Pattern.compile("jdbc:(?:oracle:\\w+:|(?:[\\w-]+:){1,4}//|[\\w-]+:)|[\\w-]+://");
    /** Oracle passwords may be quoted and can then contain any character. */
    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"");
    /** Drivers begin their properties with any of these. */
    private static final Pattern PROPERTY = Pattern.compile("(?:^|[?;:,/(&])\\s*[\\w.-]+\\s*=");

    private static final Pattern HOST_AND_PATH = Pattern.compile("(?:[\\w.-]+|\\[[\\w:]+])(?::\\d+)?(?:/[\\w.-]*)?");

    private RedactedUrl() {}

    static String of(String url) {
        Matcher scheme = SCHEME.matcher(url);
        String prefix = scheme.lookingAt() ? scheme.group() : "";
        boolean isOracle = prefix.startsWith("jdbc:oracle:");
        String rest = QUOTED.matcher(url.substring(prefix.length())).replaceAll("");
        Matcher property = PROPERTY.matcher(rest);
        String location = property.find() ? rest.substring(0, property.start()) : rest;
        int login = location.lastIndexOf('@');
        if (login >= 0) {
            location = location.substring(isOracle ? login : login + 1);
        } else if (isOracle
                || rest.indexOf('@') >= 0 && !HOST_AND_PATH.matcher(location).matches()) {
            // What looked like a property may be the middle of a password.
            location = "";
        }
        return prefix + location.replaceFirst("(?s)[?;].*", "");
    }
}
