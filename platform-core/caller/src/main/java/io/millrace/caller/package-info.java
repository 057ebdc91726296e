/** Kafka clients that act as the caller of an HTTP request. A library that the console and the REST proxy embed. */
package io.millrace.caller;
