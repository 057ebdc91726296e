package io.millrace.schemas.format;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/** Collects the SQL types of a record's fields, and of the fields of the records in them. */
public final class FieldTypes {

    private FieldTypes() {}

    /**
     * @param fields returns the fields of a field that is a record, and none for any other
     * @param type returns null if no SQL type fits
     */
    public static <F> Map<String, String> of(
            Map<String, F> top, Function<F, Map<String, F>> fields, Function<F, String> type) {
        Map<String, String> types = new HashMap<>();
        top.forEach((name, field) -> {
            types.compute(name, (_, _) -> type.apply(field));
            fields.apply(field)
                    .forEach((inner, nested) -> types.compute(name + "." + inner, (_, _) -> type.apply(nested)));
        });
        return types;
    }

    /** SQL's arrays have one dimension. */
    public static String arrayOf(String element) {
        return element == null || element.endsWith("[]") ? null : element + "[]";
    }
}
