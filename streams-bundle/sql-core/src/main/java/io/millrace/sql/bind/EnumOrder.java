package io.millrace.sql.bind;

import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.SortKey;
import io.millrace.sql.type.SqlType;
import java.util.List;

/** Wherever order matters, replaces the value of an enum by its position among the labels. Plans then need no enums. */
record EnumOrder(Binding binding) {

    /** Returns the enum that all of the expressions have or are constants of; null if there is none. */
    static SqlType commonType(List<Expr> expressions) {
        return expressions.stream()
                .map(Expr::type)
                .filter(SqlType::isEnum)
                .findFirst()
                .filter(type ->
                        expressions.stream().allMatch(expr -> expr.type().equals(type) || isStringConstant(expr)))
                .orElse(null);
    }

    private static boolean isStringConstant(Expr expr) {
        return expr instanceof Expr.Literal
                && (Typing.isUnknown(expr) || expr.type().isString());
    }

    /** Whether a constant among the expressions is not a label of the type. */
    static boolean hasOtherText(List<Expr> expressions, SqlType type) {
        return expressions.stream()
                .anyMatch(expr -> expr instanceof Expr.Literal(String text, SqlType _)
                        && !type.labels().contains(text));
    }

    /** PostgreSQL rejects such a comparison. Here it is valid, because an enum is also text. */
    void warnOfUnknownLabels(List<Expr> compared) {
        SqlType type = commonType(compared);
        if (type != null && hasOtherText(compared, type)) {
            binding.session.notice((binding.views.isEmpty() ? "the query" : "view \"" + binding.views.peek() + "\"")
                    + " compares an enum with text that is none of its labels " + type.labels());
        }
    }

    Expr position(Expr label, SqlType type) {
        return binding.functions.call("enum_position", List.of(labels(type), label));
    }

    Expr label(Expr position, SqlType type) {
        return binding.typing.cast(binding.functions.call("array_element", List.of(labels(type), position)), type);
    }

    List<SortKey> sortKeys(List<SortKey> keys) {
        return SortKey.map(keys, key -> key.type().isEnum() ? position(key, key.type()) : key);
    }

    private static Expr labels(SqlType type) {
        return new Expr.Literal(type.labels(), SqlType.TEXT.arrayOf());
    }
}
