/** Rewrites plans by rules: there are no statistics and no cost model. */
package io.millrace.sql.optimize;
