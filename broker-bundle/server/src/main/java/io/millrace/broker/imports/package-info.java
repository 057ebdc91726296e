/** Fills new topics with records that keep their offsets, as the restore of one topic does. */
package io.millrace.broker.imports;
