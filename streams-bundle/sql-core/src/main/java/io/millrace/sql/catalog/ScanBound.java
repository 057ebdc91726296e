package io.millrace.sql.catalog;

/**
 * A comparison of a column with a constant.
 *
 * @param comparison {@code =}, {@code <}, {@code <=}, {@code >} or {@code >=}
 * @param value      not null, and of the column's Java class
 */
public record ScanBound(String column, String comparison, Object value) {}
