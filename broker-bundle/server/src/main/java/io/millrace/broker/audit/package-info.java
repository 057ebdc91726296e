/** The log of who did what, as records of a topic. */
package io.millrace.broker.audit;
