/** Encrypted connections: keys and certificates that are read again when they change, and channels that encrypt. */
package io.millrace.broker.tls;
