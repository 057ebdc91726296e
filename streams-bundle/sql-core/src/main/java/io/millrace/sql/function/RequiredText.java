package io.millrace.sql.function;

import java.util.List;

/**
 * Text that every match of a regular expression contains near its start. Searching for it is many times faster than
 * running the expression from each position.
 *
 * @param lead the most characters of a match that precede it
 */
record RequiredText(String text, int lead) {

    static final RequiredText NONE = new RequiredText("", 0);

    private static final int MIN_LENGTH = 2;

    /** @param tokens those of the expression, with one for each bracket expression */
    static RequiredText of(List<String> tokens) {
        StringBuilder text = new StringBuilder();
        RequiredText found = NONE;
        boolean bounded = true;
        int depth = 0;
        int items = 0;
        for (int i = 0; i < tokens.size(); i++) {
            String token = tokens.get(i);
            if (depth == 0 && token.equals("|")) {
                return NONE;
            }
            depth += token.startsWith("(") ? 1 : token.equals(")") ? -1 : 0;
            bounded &= !isQuantifier(token) || token.equals("?");
            boolean repeated = i + 1 < tokens.size() && isQuantifier(tokens.get(i + 1));
            if (bounded && depth == 0 && isLiteral(token) && !repeated) {
                text.append(token);
            } else {
                text.setLength(0);
            }
            items += token.startsWith("(") || ")|?^".contains(token) ? 0 : 1;
            if (text.length() >= MIN_LENGTH && text.length() > found.text.length()) {
                // An item can match a surrogate pair.
                found = new RequiredText(text.toString(), 2 * (items - text.length()));
            }
        }
        return found;
    }

    static boolean isQuantifier(String token) {
        return "*+?{".indexOf(token.charAt(0)) >= 0;
    }

    private static boolean isLiteral(String token) {
        char c = token.charAt(0);
        return c < 128 && (Character.isLetterOrDigit(c) || " _-=/:;,@#&%<>\"'".indexOf(c) >= 0);
    }

    /** Returns an index before which no match starts, or -1 if there is no match. */
    int earliestStart(String input) {
        int at = Checkpoint.indexOf(input, text, 0);
        int start = Math.max(0, at - lead);
        return at < 0 ? -1 : start > 0 && Character.isLowSurrogate(input.charAt(start)) ? start - 1 : start;
    }
}
