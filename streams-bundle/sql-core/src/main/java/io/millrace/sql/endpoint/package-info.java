/** Opens the SQL listener and the REST route of a node, as its settings say. */
package io.millrace.sql.endpoint;
