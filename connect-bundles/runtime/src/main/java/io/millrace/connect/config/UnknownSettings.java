package io.millrace.connect.config;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Settings that neither the runtime nor the connector defines. A connector may read them all the same, so they are told of and not refused. */
public final class UnknownSettings {

    /** Settings of clients, topics and serving classes, which the runtime passes on. */
    private static final List<String> PASSED_ON = List.of("producer.override.", "consumer.override.", "admin.override.", "topic.creation.", "key.converter.",
            "value.converter.", "header.converter.", "transforms.", "predicates.");
    private static final int MOST_TYPOS = 3;

    /** @param meant the one that is defined and has nearly that name, or null */
    public record Unknown(String name, String meant) {

        @Override
        public String toString() {
            return meant == null ? name : name + " (did you mean " + meant + "?)";
        }
    }

    private UnknownSettings() {}

    /** In the order of their names. */
    public static List<Unknown> of(Collection<String> given, Collection<String> defined) {
        List<Unknown> unknown = new ArrayList<>();
        for (String name : new TreeSet<>(given)) {
            if (!defined.contains(name) && !name.equals(ConnectorConfig.HIDE_PASSWORDS) && !name.startsWith(ConnectorConfig.OWNER)
                    && PASSED_ON.stream().noneMatch(name::startsWith)) {
                unknown.add(new Unknown(name, nearest(name, defined)));
            }
        }
        return unknown;
    }

    private static String nearest(String name, Collection<String> known) {
        return known.stream().filter(each -> distance(name, each) <= Math.min(MOST_TYPOS, name.length() / 3))
                .min(Comparator.comparingInt((String each) -> distance(name, each)).thenComparing(Comparator.naturalOrder())).orElse(null);
    }

    /** How many letters are to be put in, left out, changed or swapped with their neighbour. */
    static int distance(String one, String other) {
        int[][] cost = new int[one.length() + 1][other.length() + 1];
        for (int i = 0; i <= one.length(); i++) {
            for (int j = 0; j <= other.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int same = one.charAt(i - 1) == other.charAt(j - 1) ? 0 : 1;
                cost[i][j] = Math.min(cost[i - 1][j - 1] + same, 1 + Math.min(cost[i - 1][j], cost[i][j - 1]));
                if (i > 1 && j > 1 && one.charAt(i - 1) == other.charAt(j - 2) && one.charAt(i - 2) == other.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[one.length()][other.length()];
    }
}
