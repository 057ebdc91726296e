/** Bootstraps TLS and authentication: certificates and the first user. */
package io.millrace.cli.security;
