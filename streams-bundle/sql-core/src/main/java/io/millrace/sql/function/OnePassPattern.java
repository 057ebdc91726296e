package io.millrace.sql.function;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.millrace.sql.plan.Exprs;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;

/**
 * A regular expression in which the next character always decides whether a repetition goes on, such as
 * {@code (?:&|^)id=([^&]*)}. A simple loop matches it, many times faster than RE2's automaton. Each combination of its
 * alternatives is a branch of its own, and only single characters may repeat.
 */
final class OnePassPattern {

    private static final int ASCII = 128;
    private static final int MAX_TOKENS = 200;
    private static final int MAX_BRANCHES = 16;

    /** The search from every position is quadratic at worst. */
    private static final int MAX_TEXT_LENGTH = 512;

    private sealed interface Step {}

    private record Characters(BitSet set, int min, int max) implements Step {}

    /** @param slot twice the group's number for its start, and one more for its end */
    private record Capture(int slot) implements Step {}

    private enum Anchor implements Step {
        START,
        END
    }

    private final Step[][] branches;
    private final int groups;

    private OnePassPattern(List<List<Step>> branches, int groups) {
        this.branches =
                branches.stream().map(steps -> steps.toArray(Step[]::new)).toArray(Step[][]::new);
        this.groups = groups;
    }

    /**
     * Returns null unless the expression is of this kind.
     *
     * @param tokens those of a valid expression in RE2's syntax, with one for each bracket expression
     */
    static OnePassPattern of(List<String> tokens, int flags) {
        Parser parser = new Parser(new ArrayDeque<>(tokens), flags);
        List<List<Step>> branches =
                tokens.size() <= MAX_TOKENS && tokens.stream().allMatch(OnePassPattern::isAscii)
                        ? parser.alternatives()
                        : null;
        return branches != null && parser.tokens.isEmpty() && branches.stream().allMatch(OnePassPattern::isOnePass)
                ? new OnePassPattern(branches, parser.groups)
                : null;
    }

    /** Whether no repetition can take a character that a later step needs. */
    private static boolean isOnePass(List<Step> steps) {
        BitSet following = new BitSet();
        for (Step step : steps.reversed()) {
            if (step == Anchor.START) {
                following.set(0, ASCII);
            } else if (step instanceof Characters(BitSet set, int min, int max)) {
                if (min < max && set.intersects(following)) {
                    return false;
                }
                if (min > 0) {
                    following.clear();
                }
                following.or(set);
            }
        }
        return true;
    }

    static boolean canSearch(String text) {
        return text.length() <= MAX_TEXT_LENGTH && isAscii(text);
    }

    private static boolean isAscii(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits < ASCII;
    }

    /**
     * Finds the leftmost longest match in a text that it {@link #canSearch}.
     *
     * @return the start and end of the match and then of each group, or -1 for a group outside it; null for no match
     */
    int[] find(String text, int from) {
        for (int start = from; start <= text.length(); start++) {
            Step[] longest = null;
            int longestEnd = -1;
            for (Step[] branch : branches) {
                int end = match(branch, text, start, null);
                if (end > longestEnd) {
                    longest = branch;
                    longestEnd = end;
                }
            }
            if (longest != null) {
                int[] bounds = new int[2 * groups + 2];
                Arrays.fill(bounds, -1);
                bounds[0] = start;
                bounds[1] = match(longest, text, start, bounds);
                return bounds;
            }
        }
        return null;
    }

    /** Returns the end of the match, or -1. @param bounds receives those of the groups unless it is null */
    private static int match(Step[] branch, String text, int start, int[] bounds) {
        int at = start;
        for (Step step : branch) {
            if (step instanceof Characters(BitSet set, int min, int max)) {
                int first = at;
                while (at - first < max && at < text.length() && set.get(text.charAt(at))) {
                    at++;
                }
                if (at - first < min) {
                    return -1;
                }
            } else if (step instanceof Capture(int slot)) {
                if (bounds != null) {
                    bounds[slot] = at;
                }
            } else if (at != (step == Anchor.START ? 0 : text.length())) {
                return -1;
            }
        }
        return at;
    }

    /** Its methods return branches, the preferred one first, or null for an expression of another kind. */
    private static final class Parser {

        private final Deque<String> tokens;
        private final int flags;
        private int groups;

        Parser(Deque<String> tokens, int flags) {
            this.tokens = tokens;
            this.flags = flags;
        }

        List<List<Step>> alternatives() {
            List<List<Step>> earlier = new ArrayList<>();
            List<List<Step>> current = List.of(List.of());
            while (!tokens.isEmpty() && !tokens.peek().equals(")")) {
                String token = tokens.pop();
                if (token.equals("|")) {
                    earlier.addAll(current);
                    current = List.of(List.of());
                    continue;
                }
                List<List<Step>> item = item(token);
                if (item == null || earlier.size() + current.size() * item.size() > MAX_BRANCHES) {
                    return null;
                }
                current = product(current, item);
            }
            return Exprs.concat(earlier, current);
        }

        private static List<List<Step>> product(List<List<Step>> heads, List<List<Step>> tails) {
            return heads.stream()
                    .flatMap(head -> tails.stream().map(tail -> Exprs.concat(head, tail)))
                    .toList();
        }

        private List<List<Step>> item(String token) {
            return switch (token) {
                case "^" -> only(Anchor.START);
                case "$" -> only(Anchor.END);
                case "(", "(?:" -> group(token.equals("(") ? ++groups : 0);
                default -> characters(token);
            };
        }

        private static List<List<Step>> only(Step step) {
            return List.of(List.of(step));
        }

        /** @param number 0 if it captures nothing */
        private List<List<Step>> group(int number) {
            List<List<Step>> inner = alternatives();
            if (inner == null || tokens.poll() == null) {
                return null;
            }
            if (number > 0) {
                inner = product(product(only(new Capture(2 * number)), inner), only(new Capture(2 * number + 1)));
            }
            if (!"?".equals(tokens.peek())) {
                return inner;
            }
            tokens.pop();
            return Exprs.concat(inner, List.of(List.<Step>of()));
        }

        private List<List<Step>> characters(String token) {
            BitSet set = members(token);
            String quantifier = !tokens.isEmpty() && RequiredText.isQuantifier(tokens.peek()) ? tokens.pop() : "{1}";
            String bound = switch (quantifier) {
                case "?" -> "0,1";
                case "*" -> "0,";
                case "+" -> "1,";
                default -> quantifier.replace("{", "").replace("}", "");
            };
            // RE2 takes a brace without a bound for a character.
            if (set.isEmpty() || bound.isEmpty() || token.startsWith("{")) {
                return null;
            }
            String max = bound.substring(bound.indexOf(',') + 1);
            return only(new Characters(
                    set,
                    Integer.parseInt(bound.split(",", -1)[0]),
                    max.isEmpty() ? Integer.MAX_VALUE : Integer.parseInt(max)));
        }

        /** Asks RE2, so that both agree on classes and case. A quantifier or a word boundary has none. */
        private BitSet members(String token) {
            BitSet set = new BitSet();
            try {
                Pattern pattern = Pattern.compile(token, flags);
                for (char c = 0; c < ASCII; c++) {
                    set.set(c, pattern.matcher(String.valueOf(c)).matches());
                }
            } catch (PatternSyntaxException _) {
                set.clear();
            }
            return set;
        }
    }
}
