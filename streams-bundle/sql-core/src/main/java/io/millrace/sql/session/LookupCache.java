package io.millrace.sql.session;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.parse.LookupText;
import io.millrace.sql.parse.Parser;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/** The parsed texts and the plans of a session's recent reads by key. */
final class LookupCache {

    private static final int MAX_ENTRIES = 16;
    /** Bounds an entry, whose other parts belong to the catalog. */
    private static final int MAX_COLUMNS = 100;

    private final Map<String, List<Statement>> statements = new HashMap<>();
    private final Map<Statement.Select, KeyLookup> plans = new IdentityHashMap<>();

    List<Statement> parse(LookupText lookup) {
        makeRoom(statements, lookup.text());
        return statements.computeIfAbsent(lookup.text(), Parser::parse);
    }

    /** Returns null if there is none. */
    KeyLookup plan(Statement.Select select) {
        return plans.get(select);
    }

    /** @param plan null if the statement has none */
    void put(Statement.Select select, KeyLookup plan) {
        if (plan == null || plan.read().size() > MAX_COLUMNS) {
            plans.remove(select);
        } else {
            makeRoom(plans, select);
            plans.put(select, plan);
        }
    }

    private static void makeRoom(Map<?, ?> entries, Object key) {
        if (entries.size() == MAX_ENTRIES && !entries.containsKey(key)) {
            entries.remove(entries.keySet().iterator().next());
        }
    }
}
