package io.millrace.sql.parse;

import io.millrace.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The text of a query like {@code SELECT a FROM t WHERE k = 1}, with parameters in place of its constants. All lookups of
 * an application that differ only in their values share one such text, which is parsed once.
 *
 * @param types those that the constants would have
 */
public record LookupText(String text, List<SqlType> types, List<Object> values) {

    public static final int MAX_LENGTH = 1000;

    /** Admits no comment, no other string and no second statement, so each equals sign is followed by a constant. */
    private static final Pattern HEAD = Pattern.compile("\\s*+(?i:select)\\s[\\w\\s,.*\"]++=\\s*+");

    private static final Pattern CONSTANT =
            Pattern.compile("(?:(\\d{1,18}+)|'([^']*+)')(?:\\s++(?i:and)\\s[\\w\\s.\"]++=\\s*+(?=.)|\\s*+;?\\s*+\\z)");

    /** Returns null for any other text. */
    public static LookupText of(String sql) {
        Matcher matcher = HEAD.matcher(sql);
        if (sql.length() > MAX_LENGTH || !matcher.lookingAt()) {
            return null;
        }
        LookupText found = new LookupText("", new ArrayList<>(), new ArrayList<>());
        StringBuilder text = new StringBuilder().append(sql, 0, matcher.end());
        int at = matcher.end();
        matcher.usePattern(CONSTANT);
        do {
            if (endsInName(text) || !matcher.region(at, sql.length()).lookingAt()) {
                return null;
            }
            boolean isNumber = matcher.start(1) >= 0;
            if (isNumber) {
                long number = Long.parseLong(matcher.group(1));
                found.add(number > Integer.MAX_VALUE ? SqlType.INT8 : SqlType.INT4, number);
            } else {
                found.add(SqlType.UNKNOWN, matcher.group(2));
            }
            at = matcher.end();
            text.append('$')
                    .append(found.values.size())
                    .append(sql, isNumber ? matcher.end(1) : matcher.end(2) + 1, at);
        } while (at < sql.length());
        return new LookupText(text.toString(), found.types, found.values);
    }

    private void add(SqlType type, Object value) {
        types.add(type);
        values.add(value);
    }

    /** Whether a quoted name is still open. */
    private static boolean endsInName(CharSequence text) {
        boolean open = false;
        for (int i = 0; i < text.length(); i++) {
            open ^= text.charAt(i) == '"';
        }
        return open;
    }
}
