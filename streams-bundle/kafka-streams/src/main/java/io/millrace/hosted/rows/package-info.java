/** Database rows as Java records, for stream jobs. {@link io.millrace.hosted.rows.Rows} is the entry point. */
package io.millrace.hosted.rows;
