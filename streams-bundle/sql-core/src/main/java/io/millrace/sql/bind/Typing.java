package io.millrace.sql.bind;

import io.millrace.sql.function.Casts;
import io.millrace.sql.plan.Expr;
import io.millrace.sql.plan.Expr.Call;
import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.TextFormat;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** PostgreSQL's rules for converting expressions and for finding a type that several have in common. */
final class Typing {

    private static final Set<Kind> PREFERRED =
            EnumSet.of(Kind.BOOL, Kind.FLOAT8, Kind.OID, Kind.TEXT, Kind.TIMESTAMPTZ, Kind.INTERVAL);

    private final Binding binding;

    Typing(Binding binding) {
        this.binding = binding;
    }

    static boolean isPreferred(SqlType type) {
        return !type.array() && PREFERRED.contains(type.kind());
    }

    static boolean isUnknown(Expr expr) {
        return expr.type().is(Kind.UNKNOWN);
    }

    static String name(SqlType type) {
        return type.unconstrained().sqlName();
    }

    /** Makes a constant without a type text. */
    Expr known(Expr expr) {
        return isUnknown(expr) ? cast(expr, SqlType.TEXT) : expr;
    }

    Expr cast(Expr expr, SqlType type) {
        return convert(expr, type, Expr.CAST);
    }

    /** Converts the value of a column, a subscript or a limit. */
    Expr assign(Expr expr, SqlType type, String subject) {
        if (Casts.context(expr.type(), type).compareTo(Casts.Context.ASSIGNMENT) > 0) {
            throw SqlState.DATATYPE_MISMATCH.error(
                    subject + " must be type " + name(type) + ", not type " + name(expr.type()));
        }
        return convert(expr, type, Expr.ASSIGN);
    }

    Expr condition(Expr expr, String clause) {
        return assign(expr, SqlType.BOOL, "argument of " + clause);
    }

    private Expr convert(Expr expr, SqlType type, String function) {
        SqlType from = expr.type();
        if (from.equals(type)) {
            return expr;
        }
        if (Casts.context(from, type) == Casts.Context.NEVER) {
            throw SqlState.CANNOT_COERCE.error("cannot cast type " + name(from) + " to " + name(type));
        }
        if (expr instanceof Literal(Parameters.Open parameter, SqlType _)) {
            // Only the catalog can look up the name in a regclass, so that happens when the statement runs.
            binding.parameters.infer(parameter, type.isNamedOid() ? SqlType.TEXT : type);
            return Exprs.nullOf(type);
        }
        if (type.isNamedOid()) {
            return binding.functions.call(
                    type.kind().typeName(),
                    List.of(from.isString() || isUnknown(expr) ? known(expr) : cast(expr, SqlType.OID)));
        }
        if (isUnknown(expr) && expr instanceof Literal(Object text, SqlType _)) {
            SqlType base = type.unconstrained();
            return convert(
                    new Literal(
                            text == null ? null : TextFormat.parse(base, (String) text, binding.session.zone()), base),
                    type,
                    function);
        }
        String form = type.kind() == Kind.VARCHAR ? function : Expr.CAST;
        return Casts.dependsOnZone(from, type)
                ? new Call(form, type, expr, binding.zone())
                : new Call(form, type, expr);
    }

    /** Returns the type of a CASE, a UNION or the like; null if the types do not match. */
    static SqlType commonType(List<SqlType> types) {
        if (!types.getFirst().is(Kind.UNKNOWN) && types.stream().allMatch(types.getFirst()::equals)) {
            return types.getFirst();
        }
        SqlType common = null;
        for (SqlType type : types) {
            if (type.is(Kind.UNKNOWN)) {
                continue;
            }
            if (common != null && common.category() != type.category()) {
                return null;
            }
            if (common == null
                    || (!isPreferred(common) && Casts.isImplicit(common, type) && !Casts.isImplicit(type, common))) {
                common = type.unconstrained();
            }
        }
        return common == null ? SqlType.TEXT : common;
    }

    static boolean allImplicit(List<SqlType> types, SqlType target) {
        return target != null && types.stream().allMatch(type -> Casts.isImplicit(type, target));
    }

    /** Converts all expressions to their common type. */
    List<Expr> unify(List<Expr> expressions, String construct) {
        List<SqlType> types = Exprs.types(expressions);
        SqlType labelled = EnumOrder.commonType(expressions);
        SqlType common =
                labelled == null || EnumOrder.hasOtherText(expressions, labelled) ? commonType(types) : labelled;
        if (!allImplicit(types, common)) {
            String names = types.stream()
                    .filter(type -> !type.is(Kind.UNKNOWN))
                    .map(Typing::name)
                    .distinct()
                    .collect(Collectors.joining(" and "));
            throw (common == null ? SqlState.DATATYPE_MISMATCH : SqlState.CANNOT_COERCE)
                    .error(construct + " types " + names + " cannot be matched");
        }
        return Exprs.map(expressions, expr -> cast(expr, common));
    }

    /** Returns the type in which two values are compared. */
    static SqlType comparisonType(String operator, SqlType left, SqlType right) {
        SqlType type = null;
        if (left.is(Kind.UNKNOWN) || right.is(Kind.UNKNOWN)) {
            type = commonType(List.of(left, right));
        } else if (left.isString() && right.isString()) {
            type = SqlType.TEXT;
        } else if (left.array() == right.array() && left.kind() == right.kind()) {
            type = left;
        } else if (!left.array() && !right.array()) {
            SqlType wider = Casts.isImplicit(left, right) ? right : Casts.isImplicit(right, left) ? left : null;
            type = wider != null && wider.is(Kind.FLOAT4) ? SqlType.FLOAT8 : wider;
        }
        if (type == null || !type.isComparable() || (type.isNamedOid() && (left.isString() || right.isString()))) {
            throw SqlState.UNDEFINED_FUNCTION.error(
                    "operator does not exist: " + name(left) + " " + operator + " " + name(right));
        }
        return type.isNamedOid() ? SqlType.OID : type.unconstrained();
    }

    /** Converts an operand of a comparison. A cast that would not change the Java value is left out. */
    Expr operand(Expr expr, SqlType type) {
        SqlType own = expr.type();
        boolean same = own.unconstrained().equals(type)
                || (own.isString() && type.isString())
                || (own.isInteger() && (type.isInteger() || type.is(Kind.OID)));
        return same ? expr : cast(expr, type);
    }

    Call compare(String function, Expr left, Expr right) {
        SqlType labelled = EnumOrder.commonType(List.of(left, right));
        if (labelled != null && function.matches("[<>]=?")) {
            return compare(function, binding.enums.position(left, labelled), binding.enums.position(right, labelled));
        }
        binding.enums.warnOfUnknownLabels(List.of(left, right));
        SqlType type = comparisonType(function.equals(Expr.IS_DISTINCT) ? "=" : function, left.type(), right.type());
        return new Call(function, SqlType.BOOL, operand(left, type), operand(right, type));
    }

    /** Returns the expression as a key to sort or group by. */
    Expr key(Expr expr) {
        if (!expr.type().isComparable()) {
            throw SqlState.UNDEFINED_FUNCTION.error(
                    "could not identify an equality operator for type " + name(expr.type()));
        }
        return known(expr);
    }
}
