package io.millrace.sql.catalog;

import java.util.List;

/**
 * Adjacent rows of an {@link Index}.
 *
 * @param prefix the values of its first keys; null stands for NULL
 * @param lower of the next key; null for none, like {@code upper}. Either one excludes NULL.
 */
public record KeyRange(List<Object> prefix, Bound lower, Bound upper) {

    public static final KeyRange ALL = new KeyRange(List.of(), null, null);

    public record Bound(Object value, boolean inclusive) {}
}
