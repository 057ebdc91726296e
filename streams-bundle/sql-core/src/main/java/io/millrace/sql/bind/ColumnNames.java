package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.Query;

/** The name that PostgreSQL gives to a result column without an alias. */
final class ColumnNames {

    private ColumnNames() {}

    static String of(Expression expression) {
        String name = own(expression);
        if (name != null) {
            return name;
        }
        return switch (expression) {
            case Expression.Cast cast -> cast.type().kind().typeName();
            case Expression.Case _ -> "case";
            case Expression.Operation operation
            when isSubscript(operation) -> of(operation.operands().getFirst());
            default -> "?column?";
        };
    }

    /** Returns the name that survives a cast; null if there is none. */
    private static String own(Expression expression) {
        return switch (expression) {
            case Expression.Name name -> name.parts().getLast();
            case Expression.Invocation call -> call.name();
            case Expression.FieldAccess access -> access.field();
            case Expression.Cast cast -> own(cast.operand());
            case Expression.Case choice -> own(choice.otherwise());
            case Expression.Operation operation
            when isSubscript(operation) -> own(operation.operands().getFirst());
            case Expression.Array _, Expression.ArrayQuery _ -> "array";
            case Expression.Exists _ -> "exists";
            case Expression.ScalarQuery scalar -> first(scalar.query());
            case null, default -> null;
        };
    }

    private static boolean isSubscript(Expression.Operation operation) {
        return operation.operator().startsWith("[");
    }

    private static String first(Query query) {
        return switch (query.body()) {
            case Query.Select select ->
                select.items().stream()
                        .findFirst()
                        .map(item -> item.alias() != null ? item.alias() : of(item.expression()))
                        .orElse(null);
            case Query.Rows _ -> "column1";
            case Query.Nested nested -> first(nested.query());
            case Query.SetOperation operation -> first(operation.left());
        };
    }
}
