/** Polls tables for new and changed rows. */
package io.millrace.jdbc.source;
