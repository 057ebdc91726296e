/** Delegation tokens (KIP-48), which let a program act as a user for a limited time without the password. */
package io.millrace.broker.delegation;
