/** SQL types, their Java values, and the text and storage formats of those values. */
package io.millrace.sql.type;
