/** Bound expressions and logical plans: what a statement means once its names and types are resolved. */
package io.millrace.sql.plan;
