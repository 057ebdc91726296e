/** Authorization: ACLs with Kafka's semantics, and the audit log. */
package io.millrace.broker.access;
