/** What encryption and logins begin with: certificates and the first user. */
package io.millrace.cli.security;
