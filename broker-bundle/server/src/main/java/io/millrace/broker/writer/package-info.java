/** In-process writers. Each is a client of the broker without a socket. */
package io.millrace.broker.writer;
