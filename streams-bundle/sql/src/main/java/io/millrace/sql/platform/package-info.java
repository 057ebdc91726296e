/** The node's services as SQL uses them: topics, logs, ACLs, connectors and jobs. */
package io.millrace.sql.platform;
