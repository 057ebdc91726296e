/** The broker's metrics and health checks. */
package io.millrace.broker.monitor;
