/** Sorted copies of relations, which serve lookups and ranges at recent offsets. */
package io.millrace.sql.index;
