/** The interfaces between the SQL engine and the storage of relations. */
package io.millrace.sql.catalog;
