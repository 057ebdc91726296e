package io.millrace.sql.catalog;

import io.millrace.sql.type.Column;
import java.util.List;

/**
 * The declared columns of a table or source.
 *
 * @param columns   empty if a source declares none
 * @param watermark null if none is declared
 */
public record TableDefinition(List<Column> columns, List<String> primaryKey, Watermark watermark) {

    /** The watermark trails the largest value of a timestamp column by a delay. */
    public record Watermark(String column, long delayMicros) {}
}
