/** Delegation tokens, by which programs work as a user for a while without knowing his password (KIP-48). */
package io.millrace.broker.delegation;
