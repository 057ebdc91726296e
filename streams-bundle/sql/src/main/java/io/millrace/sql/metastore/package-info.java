/** The SQL objects of a cluster, stored in a compacted topic. */
package io.millrace.sql.metastore;
