/** Writes the audit log to a topic. */
package io.millrace.broker.audit;
