package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.antlr.v4.runtime.ParserRuleContext;

/**
 * Reads {@code pg_catalog.pg_class.relkind = $1::char}, which SQLAlchemy sends through asyncpg. There is no blank-padded type, but
 * PostgreSQL compares this as text without the padding, because no column of its catalog is {@code varchar}.
 */
final class CatalogLetter {

    private static final Pattern PARAMETER = Pattern.compile("(?i)\\$([1-9]\\d{0,3})::char");

    private CatalogLetter() {}

    /** Returns the right operand of such a comparison, and empty for any other. */
    static Optional<Expression> comparedWith(Expression left, ParserRuleContext right) {
        if (!(left instanceof Expression.Name name
                && name.parts().size() == 3
                && name.parts().getFirst().equals("pg_catalog"))) {
            return Optional.empty();
        }
        Matcher cast = PARAMETER.matcher(right.getText());
        if (!cast.matches()) {
            return Optional.empty();
        }
        int position = Tokens.position(right);
        Expression parameter = new Expression.Parameter(Integer.parseInt(cast.group(1)), position);
        Expression letter = new Expression.Cast(parameter, SqlType.parse("varchar(1)"), position);
        return Optional.of(new Expression.Invocation("rtrim", List.of(letter), position));
    }
}
