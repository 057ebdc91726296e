package io.millrace.cdc.copy.database;

import io.millrace.cdc.copy.plan.Dependency;
import java.util.List;

/**
 * The state of a sequence or an AUTO_INCREMENT column.
 *
 * @param tableId  of the column that owns it; null if none does
 * @param sequence what creates it; empty if it comes with its column
 * @param used     whether {@code value} has been handed out already
 */
public record Counter(String tableId, String column, List<Dependency> sequence, long value, boolean used) {}
