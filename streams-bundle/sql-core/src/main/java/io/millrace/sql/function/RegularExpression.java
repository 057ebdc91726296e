package io.millrace.sql.function;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.function.IntFunction;

/** A POSIX regular expression on RE2. Constructs that the two would read differently are rejected. For one thread. */
final class RegularExpression {

    private static final int MAX_SIZE = 20_000;
    private static final int MAX_GROUPS = 100;
    private static final java.util.regex.Pattern BOUND =
            java.util.regex.Pattern.compile("\\{(\\d{1,3})(?:,(\\d{0,3}))?}");

    /** Building a {@link OnePassPattern} costs about as much as this many searches. */
    private static final int SEARCHES_BEFORE_ONE_PASS = 500;

    private final List<String> tokens = new ArrayList<>();
    private final Pattern pattern;
    private final RequiredText required;
    private boolean hasLazyQuantifier;
    private int searches;
    private OnePassPattern onePass;

    RegularExpression(String source, boolean ignoreCase) {
        if (ignoreCase && source.chars().anyMatch(c -> c > 127)) {
            throw SqlException.unsupported("a case-insensitive regular expression with characters other than ASCII");
        }
        try {
            pattern = Pattern.compile(
                    translate(source),
                    Pattern.DOTALL | Pattern.LONGEST_MATCH | (ignoreCase ? Pattern.CASE_INSENSITIVE : 0));
        } catch (PatternSyntaxException e) {
            throw SqlState.INVALID_REGULAR_EXPRESSION.error("invalid regular expression: " + e.getDescription());
        }
        required = ignoreCase ? RequiredText.NONE : RequiredText.of(tokens);
    }

    boolean isFoundIn(String text) {
        int start = required.earliestStart(text);
        return start >= 0
                && (usesOnePass(text)
                        ? onePass.find(text, start) != null
                        : pattern.matcher(Checkpoint.reading(text)).find(start));
    }

    /** Returns the {@link #groups} of the first match, or null. */
    List<String> firstMatch(String text) {
        requireGreedy();
        int start = required.earliestStart(text);
        if (start < 0) {
            return null;
        }
        if (!usesOnePass(text)) {
            Matcher match = matcher(text);
            return match.find(start) ? groups(match) : null;
        }
        int[] bounds = onePass.find(text, start);
        return bounds == null
                ? null
                : groups(
                        pattern.groupCount(),
                        group -> bounds[2 * group] < 0
                                ? null
                                : text.substring(bounds[2 * group], bounds[2 * group + 1]));
    }

    /** Returns what each group has matched, or the whole match if there is no group. */
    static List<String> groups(Matcher match) {
        return groups(match.groupCount(), match::group);
    }

    private static List<String> groups(int count, IntFunction<String> group) {
        String[] groups = new String[Math.max(1, count)];
        Arrays.setAll(groups, i -> group.apply(count == 0 ? 0 : i + 1));
        return Arrays.asList(groups);
    }

    private boolean usesOnePass(String text) {
        if (searches < SEARCHES_BEFORE_ONE_PASS && ++searches == SEARCHES_BEFORE_ONE_PASS) {
            prepareOnePass();
        }
        return onePass != null && OnePassPattern.canSearch(text);
    }

    /** Returns whether later searches can do without RE2. */
    boolean prepareOnePass() {
        onePass = OnePassPattern.of(tokens, pattern.flags());
        return onePass != null;
    }

    /** Returns a matcher for callers that use the extent of a match. */
    Matcher matcher(String text) {
        requireGreedy();
        return pattern.matcher(Checkpoint.reading(text));
    }

    private void requireGreedy() {
        if (hasLazyQuantifier) {
            throw SqlException.unsupported("extracting text with a non-greedy quantifier");
        }
    }

    /** Also fills {@link #tokens}, where a bracket expression is one token. */
    private String translate(String source) {
        StringBuilder out = new StringBuilder();
        // The compiled size of each open group so far, and that of the last item, which a bound multiplies.
        Deque<Long> outer = new ArrayDeque<>();
        long size = 0;
        long last = 0;
        boolean inBrackets = false;
        boolean afterQuantifier = false;
        int at = 0;
        int tokenStart = 0;
        while (at < source.length()) {
            int end = tokenEnd(source, at, inBrackets);
            String token = source.substring(at, end);
            out.append(token.startsWith("\\") ? escape(token, inBrackets) : token);
            at = end;
            boolean quantifier =
                    !inBrackets && ("*+?".contains(token) || (token.startsWith("{") && token.length() > 1));
            hasLazyQuantifier |= quantifier && afterQuantifier;
            afterQuantifier = quantifier;
            if (inBrackets) {
                inBrackets = !token.equals("]");
            } else if (token.startsWith("(")) {
                outer.push(size);
                size = 0;
            } else if (token.equals(")") && !outer.isEmpty()) {
                last = size + 1;
                size = outer.pop() + last;
            } else if (quantifier) {
                size += token.length() > 1 ? last * repetitions(token) : 1;
            } else {
                inBrackets = token.startsWith("[");
                last = 1;
                size++;
            }
            if (!inBrackets) {
                tokens.add(out.substring(tokenStart));
                tokenStart = out.length();
            }
            if (size > MAX_SIZE || outer.size() > MAX_GROUPS || at > MAX_SIZE) {
                throw SqlState.INVALID_REGULAR_EXPRESSION.error("invalid regular expression: it is too complex");
            }
        }
        return out.toString();
    }

    private static int tokenEnd(String source, int at, boolean inBrackets) {
        if (source.charAt(at) == '\\') {
            return Math.min(at + 2, source.length());
        }
        if (inBrackets) {
            if (source.startsWith("[.", at) || source.startsWith("[=", at)) {
                throw SqlException.unsupported("a collating element in a regular expression");
            }
            return source.startsWith("[:", at) ? Math.max(at + 1, source.indexOf(":]", at) + 2) : at + 1;
        }
        for (String opening : List.of("(?:", "[^]", "[^", "[]")) {
            if (source.startsWith(opening, at)) {
                return at + opening.length();
            }
        }
        if (source.startsWith("(?", at)) {
            throw SqlException.unsupported("lookaround or an embedded option in a regular expression");
        }
        java.util.regex.Matcher bound = BOUND.matcher(source).region(at, source.length());
        if (bound.lookingAt()) {
            return bound.end();
        }
        if (source.charAt(at) == '{' && at + 1 < source.length() && Character.isDigit(source.charAt(at + 1))) {
            throw invalidCount();
        }
        return at + 1;
    }

    private static long repetitions(String bound) {
        long most = Arrays.stream(bound.substring(1, bound.length() - 1).split(","))
                .mapToLong(Long::parseLong)
                .max()
                .orElse(0);
        if (most > 255) {
            throw invalidCount();
        }
        return most;
    }

    private static SqlException invalidCount() {
        return SqlState.INVALID_REGULAR_EXPRESSION.error("invalid regular expression: invalid repetition count");
    }

    private static String escape(String token, boolean inBrackets) {
        char c = token.charAt(token.length() - 1);
        return switch (c) {
            case 'd', 'D', 'w', 'W', 'n', 'r', 't', 'f', 'v' -> token;
            case 's' -> inBrackets ? "[:space:]" : "[[:space:]]";
            case 'S' -> inBrackets ? "[:^space:]" : "[^[:space:]]";
            case 'y' -> "\\b";
            case 'Y' -> "\\B";
            default -> {
                if (Character.isLetterOrDigit(c)) {
                    throw SqlException.unsupported("the escape " + token + " in a regular expression");
                }
                yield token;
            }
        };
    }
}
