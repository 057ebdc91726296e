/** Replaces the built-in broker when the platform runs against an external Kafka cluster. */
package io.millrace.remote;
