/**
 * What the controller decides: which nodes have a lease, who is in sync, who leads, where replicas go. Values in, values and metadata records
 * out; who uses it commits the records.
 */
package io.millrace.broker.control;
