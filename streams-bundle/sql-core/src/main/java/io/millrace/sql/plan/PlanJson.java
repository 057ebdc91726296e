package io.millrace.sql.plan;

import io.millrace.sql.plan.Expr.Literal;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.TextFormat;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The stored form of plans and expressions. A record is a JSON object with one member for each component, a type is its
 * name, and a literal is its text in UTC.
 */
public final class PlanJson {

    private static final int VERSION = 1;
    private static final String TAG = "node";

    private PlanJson() {}

    public static String write(Plan plan) {
        return document(plan);
    }

    public static String write(Expr expr) {
        return document(expr);
    }

    /** @throws SqlException if the text is damaged or comes from a later release */
    public static Plan read(String json) {
        return read(json, Plan.class);
    }

    public static Expr readExpr(String json) {
        return read(json, Expr.class);
    }

    private static String document(Object root) {
        return Jsonb.of(Map.of("version", VERSION, "root", toTree(root))).toString();
    }

    private static <T> T read(String json, Class<T> type) {
        try {
            Map<?, ?> document = (Map<?, ?>) Jsonb.parse(json).root();
            if (((BigDecimal) document.get("version")).intValueExact() != VERSION) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error("the stored plan has version " + document.get("version")
                        + ", and this release reads version " + VERSION + "; upgrade the node");
            }
            return type.cast(fromTree(document.get("root"), type));
        } catch (SqlException e) {
            throw e;
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new SqlException(SqlState.DATA_CORRUPTED, "the stored plan cannot be read: " + e, e);
        }
    }

    private static Object toTree(Object value) {
        return switch (value) {
            case SqlType type -> type.toString();
            case Enum<?> constant -> constant.name();
            case List<?> list -> Exprs.map(list, PlanJson::toTree);
            case Record node -> members(node);
            case null, default -> value;
        };
    }

    private static Map<String, Object> members(Record node) {
        Map<String, Object> members = new HashMap<>();
        if (node instanceof Plan || node instanceof Expr) {
            members.put(TAG, node.getClass().getSimpleName());
        }
        if (node instanceof Literal(Object value, SqlType type)) {
            members.put("type", type.toString());
            members.put("value", value == null ? null : TextFormat.format(type, value, ZoneOffset.UTC));
            return members;
        }
        for (RecordComponent component : node.getClass().getRecordComponents()) {
            try {
                members.put(component.getName(), toTree(component.getAccessor().invoke(node)));
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(e);
            }
        }
        return members;
    }

    private static Object fromTree(Object tree, Type type) throws ReflectiveOperationException {
        if (type instanceof ParameterizedType list) {
            List<Object> elements = new ArrayList<>();
            for (Object element : (List<?>) tree) {
                elements.add(fromTree(element, list.getActualTypeArguments()[0]));
            }
            return List.copyOf(elements);
        }
        Class<?> target = (Class<?>) type;
        if (target == int.class) {
            return ((BigDecimal) tree).intValueExact();
        }
        if (target == long.class) {
            return ((BigDecimal) tree).longValueExact();
        }
        if (target == SqlType.class) {
            return SqlType.parse((String) tree);
        }
        if (target.isEnum()) {
            return Arrays.stream(target.getEnumConstants())
                    .filter(constant -> constant.toString().equals(tree))
                    .findFirst()
                    .orElseThrow();
        }
        if (target.isSealed()) {
            Object tag = ((Map<?, ?>) tree).get(TAG);
            return fromTree(
                    tree,
                    Arrays.stream(target.getDeclaredClasses())
                            .filter(node ->
                                    node.isRecord() && node.getSimpleName().equals(tag))
                            .findFirst()
                            .orElseThrow());
        }
        return target.isRecord() ? newRecord((Map<?, ?>) tree, target) : tree;
    }

    private static Object newRecord(Map<?, ?> members, Class<?> target) throws ReflectiveOperationException {
        if (target == Literal.class) {
            SqlType type = SqlType.parse((String) members.get("type"));
            return new Literal(
                    members.get("value") instanceof String text ? TextFormat.parse(type, text, ZoneOffset.UTC) : null,
                    type);
        }
        RecordComponent[] components = target.getRecordComponents();
        Class<?>[] types = new Class<?>[components.length];
        Object[] values = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            types[i] = components[i].getType();
            values[i] = fromTree(members.get(components[i].getName()), components[i].getGenericType());
        }
        return target.getConstructor(types).newInstance(values);
    }
}
