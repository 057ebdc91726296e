/** Those who write in this process: each is a client of the broker without a socket. */
package io.millrace.broker.writer;
