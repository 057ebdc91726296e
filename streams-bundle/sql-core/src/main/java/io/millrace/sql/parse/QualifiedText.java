package io.millrace.sql.parse;

import io.millrace.sql.grammar.SqlParser.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParser.QueryContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The statement that creates a view, and its query, with the schemas written out that the search path supplied. */
public record QualifiedText(String statement, String query) {

    /**
     * @param view          the view's full name
     * @param queryPosition that of the query in the request, from which the positions of {@code schemas} count, too
     * @param schemas       the schema to write before the name at each position
     */
    public static QualifiedText of(String text, RelationName view, int queryPosition, Map<Integer, String> schemas) {
        return Parser.inspect(text, statement -> {
            QueryContext query = statement.getRuleContext(QueryContext.class, 0);
            int offset = queryPosition - new QueryBuilder().build(query).position();
            NavigableMap<Integer, String> missing = new TreeMap<>();
            schemas.forEach((position, schema) -> missing.put(position - offset, schema));
            String queryText = insert(Tokens.source(query), Tokens.position(query), missing);
            QualifiedNameContext name = statement.getRuleContext(QualifiedNameContext.class, 0);
            if (Tokens.parts(name).size() == 1 && !view.schema().equals(RelationName.DEFAULT_SCHEMA)) {
                missing.put(Tokens.position(name), view.schema());
            }
            return new QualifiedText(insert(text, 1, missing), queryText);
        });
    }

    /** Positions count code points. The space keeps a schema apart from the keyword in {@code FROM"t"}. */
    private static String insert(String text, int start, NavigableMap<Integer, String> schemas) {
        StringBuilder result = new StringBuilder(text);
        schemas.descendingMap().forEach((position, schema) -> {
            int at = text.offsetByCodePoints(0, position - start);
            String space = Character.isLetter(text.charAt(at - 1)) ? " " : "";
            result.insert(at, space + Identifiers.quote(schema) + ".");
        });
        return result.toString();
    }
}
