package io.millrace.sql.function;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.TextFormat;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Functions on arrays, and the other functions that take any one type. */
final class ArrayFunctions {

    private static final int MAX_ELEMENTS = 1 << 20;

    private ArrayFunctions() {}

    static void declare(Routines routines) {
        routines.lenient("array_of(element...) array", in -> checked(in.from(0)));
        routines.binary(
                "array_element(array,int4) element",
                (List<?> a, Long i) -> i >= 1 && i <= a.size() ? a.get(i.intValue() - 1) : null);
        routines.strict("array_slice(array,int4,int4) array", in -> slice(in.list(0), in.integer(1), in.integer(2)));
        routines.lenient(
                "array_cat,||(array,array) array",
                in -> in.get(0) == null && in.get(1) == null ? null : concat(in.list(0), in.list(1)));
        routines.lenient(
                "array_append,||(array,element) array", in -> concat(in.list(0), Collections.singletonList(in.get(1))));
        routines.lenient(
                "array_prepend,||(element,array) array",
                in -> concat(Collections.singletonList(in.get(0)), in.list(1)));
        routines.unary("cardinality(array) int4", (List<?> a) -> (long) a.size());
        routines.unary("array_ndims(array) int4", (List<?> a) -> a.isEmpty() ? null : (Object) 1L);
        routines.binary(
                "array_length,array_upper(array,int4) int4",
                (List<?> a, Long dimension) -> a.isEmpty() || dimension != 1 ? null : (Object) (long) a.size());
        routines.binary(
                "array_lower(array,int4) int4",
                (List<?> a, Long dimension) -> a.isEmpty() || dimension != 1 ? null : (Object) 1L);
        routines.lenient(
                "array_position(array,element) int4",
                in -> in.get(0) == null
                        ? null
                        : positions(in).stream().findFirst().orElse(null));
        routines.binary("enum_position(text[],text) int4", ArrayFunctions::enumPosition);
        routines.lenient("array_positions(array,element) int4[]", in -> in.get(0) == null ? null : positions(in));
        routines.lenient(
                "array_remove(array,element) array",
                in -> in.get(0) == null
                        ? null
                        : in.list(0).stream()
                                .filter(element -> !same(element, in.get(1)))
                                .toList());
        routines.lenient(
                "array_replace(array,element,element) array",
                in -> in.get(0) == null
                        ? null
                        : checked(Exprs.map(in.list(0), element -> same(element, in.get(1)) ? in.get(2) : element)));
        routines.lenient("array_to_string(array,text,zone) text", ArrayFunctions::join);
        routines.lenient("array_to_string(array,text,text,zone) text", ArrayFunctions::join);
        routines.binary(
                "@>(array,array) bool", (List<?> a, List<?> b) -> b.stream().allMatch(memberOf(a)));
        routines.binary(
                "<@(array,array) bool", (List<?> a, List<?> b) -> a.stream().allMatch(memberOf(b)));
        routines.binary(
                "&&(array,array) bool", (List<?> a, List<?> b) -> a.stream().anyMatch(memberOf(b)));
        routines.unary("unnest(array) setof element", a -> a);
        routines.binary(
                "generate_subscripts(array,int4) setof int4",
                (List<?> a, Long dimension) -> IntegerFunctions.series(1, dimension == 1 ? a.size() : 0, 1));
        routines.lenient(
                "nullif(element,any) element",
                in -> in.get(1) != null && same(in.get(0), in.get(1)) ? null : in.get(0));
        routines.lenient("greatest(element...) element", in -> extreme(in, 1));
        routines.lenient("least(element...) element", in -> extreme(in, -1));
        routines.lenient(
                "num_nulls(any...) int4",
                in -> in.from(0).stream().filter(Objects::isNull).count());
        routines.lenient(
                "num_nonnulls(any...) int4",
                in -> in.from(0).stream().filter(Objects::nonNull).count());
    }

    static void checkSize(long elements) {
        if (elements > MAX_ELEMENTS) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error(
                    "array size exceeds the maximum allowed (" + MAX_ELEMENTS + ")");
        }
    }

    static List<?> checked(List<?> array) {
        checkSize(array.size());
        Values.checkLength(Values.size(array) / 4);
        return array;
    }

    private static boolean same(Object left, Object right) {
        return Values.compare(left, right) == 0;
    }

    private static List<?> concat(List<?> first, List<?> second) {
        return checked(Exprs.<Object>concat(first == null ? List.of() : first, second == null ? List.of() : second));
    }

    private static List<?> slice(List<?> array, long from, long to) {
        int start = Math.clamp(from - 1, 0, array.size());
        return new ArrayList<>(array.subList(start, Math.clamp(to, start, array.size())));
    }

    private static List<Long> positions(Arguments in) {
        return IntStream.range(0, in.list(0).size())
                .filter(i -> same(in.list(0).get(i), in.get(1)))
                .mapToObj(i -> i + 1L)
                .toList();
    }

    private static Predicate<Object> memberOf(List<?> array) {
        Set<Object> members = new HashSet<>(Values.key(array.toArray()));
        return element -> element != null && members.contains(Values.normalize(element));
    }

    private static String join(Arguments in) {
        if (in.get(0) == null || in.get(1) == null) {
            return null;
        }
        StringJoiner out = new StringJoiner(in.text(1));
        for (Object element : in.list(0)) {
            String text = element == null
                    ? in.text(2, null)
                    : TextFormat.format(in.type(0).element(), element, in.zone());
            if (text != null) {
                Values.checkLength(out.add(text).length());
            }
        }
        return out.toString();
    }

    private static Object extreme(Arguments in, int direction) {
        Object best = null;
        for (Object value : in.from(0)) {
            if (best == null || (value != null && Integer.signum(Values.compare(value, best)) == direction)) {
                best = value;
            }
        }
        return best;
    }

    private static Object enumPosition(List<?> labels, String label) {
        int index = labels.indexOf(label);
        if (index < 0) {
            throw SqlState.INVALID_TEXT_REPRESENTATION.error("invalid input value for enum: \"" + label + "\"");
        }
        return index + 1L;
    }
}
