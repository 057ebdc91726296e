package io.millrace.cdc.copy.database;

import io.millrace.cdc.copy.database.SchemaCopy.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a catalog says about its objects, in a form that can be compared with another catalog. */
public final class SchemaFacts {

    private static final int EXCERPT_LENGTH = 160;

    /**
     * @param object  kind and name, such as {@code view public.sales}
     * @param parent  the object that it is a part or a property of; null if there is none
     * @param tableId see {@link Difference#tableId}
     */
    public record Fact(String object, String definition, String parent, String tableId) {}

    private final Map<String, Fact> facts = new TreeMap<>();

    /** Replaces an earlier fact about the same object. */
    public void add(Fact fact) {
        facts.put(fact.object(), fact);
    }

    /** Returns how the target differs from these facts. The parts of a missing or extra object are not listed. */
    public List<Difference> differences(SchemaFacts target) {
        List<Difference> differences = new ArrayList<>();
        for (Fact expected : facts.values()) {
            Fact found = target.facts.get(expected.object());
            if (found == null && !hasParentMissingFrom(target, expected)) {
                differences.add(difference(Difference.Kind.MISSING, expected, "the target lacks it"));
            } else if (found != null && !found.definition().equals(expected.definition())) {
                differences.add(difference(
                        Difference.Kind.DIFFERENT, expected, contrast(expected.definition(), found.definition())));
            }
        }
        for (Fact found : target.facts.values()) {
            if (!facts.containsKey(found.object()) && !target.hasParentMissingFrom(this, found)) {
                differences.add(difference(Difference.Kind.EXTRA, found, null));
            }
        }
        return differences;
    }

    private boolean hasParentMissingFrom(SchemaFacts other, Fact fact) {
        return fact.parent() != null && facts.containsKey(fact.parent()) && !other.facts.containsKey(fact.parent());
    }

    private static Difference difference(Difference.Kind kind, Fact fact, String detail) {
        return new Difference(kind, fact.object(), detail, fact.tableId());
    }

    private static String contrast(String source, String target) {
        int same = 0;
        while (same < Math.min(source.length(), target.length()) && source.charAt(same) == target.charAt(same)) {
            same++;
        }
        int from = Math.max(0, same - EXCERPT_LENGTH / 2);
        return "source: " + excerpt(source, from) + "; target: " + excerpt(target, from);
    }

    private static String excerpt(String text, int from) {
        int to = Math.min(text.length(), from + EXCERPT_LENGTH);
        return text.isEmpty()
                ? "none"
                : (from > 0 ? "..." : "")
                        + text.substring(from, to).replaceAll("\\s+", " ")
                        + (to < text.length() ? "..." : "");
    }
}
