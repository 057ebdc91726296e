package io.millrace.jdbc.source;

import io.millrace.jdbc.form.RowConverter;
import java.util.List;

/**
 * A row that was read.
 *
 * @param position its sort key values, in the format stored in offsets
 */
record Row(RowConverter.Converted converted, List<String> position) {}
