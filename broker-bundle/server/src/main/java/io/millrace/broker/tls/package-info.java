/** TLS: keys and certificates that are reloaded when they change, and encrypted channels. */
package io.millrace.broker.tls;
