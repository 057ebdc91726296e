/** Maps database column values to record fields, with the same representations as the CDC connector. */
package io.millrace.jdbc.form;
