package io.millrace.schemas.json;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiPredicate;

/** A maximum matching in a bipartite graph, by augmenting paths. */
final class Matching<T> {

    private static final int FREE = -1;

    private final List<T> left;
    private final List<T> right;
    private final BiPredicate<T, T> isEdge;
    /** The index of the left vertex that each right one is matched to. */
    private final int[] partners;

    private Matching(List<T> left, List<T> right, BiPredicate<T, T> isEdge) {
        this.left = left;
        this.right = right;
        this.isEdge = isEdge;
        this.partners = new int[right.size()];
        Arrays.fill(partners, FREE);
    }

    /** Returns the left vertices that remain without a partner. */
    static <T> List<T> unmatched(List<T> left, List<T> right, BiPredicate<T, T> isEdge) {
        Matching<T> matching = new Matching<>(left, right, isEdge);
        List<T> unmatched = new ArrayList<>();
        for (int i = 0; i < left.size(); i++) {
            if (!matching.augment(i, new BitSet())) {
                unmatched.add(left.get(i));
            }
        }
        return unmatched;
    }

    private boolean augment(int from, BitSet visited) {
        for (int offset = 0; offset < partners.length; offset++) {
            // Most branches keep their position, so the search starts there.
            int to = (from + offset) % partners.length;
            if (!visited.get(to) && isEdge.test(left.get(from), right.get(to))) {
                visited.set(to);
                if (partners[to] == FREE || augment(partners[to], visited)) {
                    partners[to] = from;
                    return true;
                }
            }
        }
        return false;
    }
}
