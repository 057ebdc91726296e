/** Who may do what: access rules with Kafka's meaning, and the log of what was allowed and refused. */
package io.millrace.broker.access;
