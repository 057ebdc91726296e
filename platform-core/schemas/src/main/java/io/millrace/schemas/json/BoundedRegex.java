package io.millrace.schemas.json;

import io.millrace.schemas.format.InvalidSchemaException;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;

/** Matches a user's pattern with a bound on backtracking, which can otherwise take exponential time. */
final class BoundedRegex {

    private static final long MAX_STEPS = 10_000_000;

    private BoundedRegex() {}

    /** @throws InvalidSchemaException if the pattern is malformed or exceeds the bound */
    static boolean find(String pattern, String text) {
        try {
            return Pattern.compile(pattern)
                    .matcher(new CountedText(pattern, text))
                    .find();
        } catch (PatternSyntaxException e) {
            throw new InvalidSchemaException("the pattern " + pattern + " is malformed: " + e.getDescription(), e);
        }
    }

    private static final class CountedText implements CharSequence {

        private final String pattern;
        private final String text;
        private long steps;

        CountedText(String pattern, String text) {
            this.pattern = pattern;
            this.text = text;
        }

        @Override
        public char charAt(int index) {
            if (++steps > MAX_STEPS) {
                throw new InvalidSchemaException("the pattern " + pattern + " backtracks too much");
            }
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
