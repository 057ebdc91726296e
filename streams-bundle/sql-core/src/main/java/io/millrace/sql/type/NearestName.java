package io.millrace.sql.type;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Finds what a mistyped name most likely meant. */
public final class NearestName {

    private NearestName() {}

    /** Returns the end of an error message, or nothing if no name is near. Of equally near names, it takes the least. */
    public static String hint(String typed, Collection<String> known) {
        String nearest = null;
        int least = Math.min(3, typed.length() / 3) + 1;
        for (String name : known.stream().sorted().toList()) {
            // What differs in length by more cannot be nearer.
            if (Math.abs(name.length() - typed.length()) < least && !name.equals(typed)) {
                int distance = distance(typed.toLowerCase(Locale.ROOT), name.toLowerCase(Locale.ROOT));
                nearest = distance < least ? name : nearest;
                least = Math.min(least, distance);
            }
        }
        return nearest == null ? "" : suggest(nearest);
    }

    /** Suggests a relation in one of the schemas that were searched, or one with the same name in any other. */
    public static String hint(String typed, List<String> searched, Collection<RelationName> known) {
        return known.stream()
                .filter(name -> name.name().equals(typed) && !searched.contains(name.schema()))
                .map(name -> name.schema() + "." + typed)
                .min(Comparator.naturalOrder())
                .map(NearestName::suggest)
                .orElseGet(() -> hint(
                        typed,
                        known.stream()
                                .filter(name -> searched.contains(name.schema()))
                                .map(RelationName::name)
                                .toList()));
    }

    private static String suggest(String name) {
        return "; did you mean \"" + name + "\"?";
    }

    /** Counts insertions, deletions, replacements and swaps of neighbors. */
    private static int distance(String a, String b) {
        int[][] costs = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                int cost = i + j;
                if (i > 0 && j > 0) {
                    int replaced = costs[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                    cost = Math.min(replaced, Math.min(costs[i - 1][j], costs[i][j - 1]) + 1);
                }
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost = Math.min(cost, costs[i - 2][j - 2] + 1);
                }
                costs[i][j] = cost;
            }
        }
        return costs[a.length()][b.length()];
    }
}
