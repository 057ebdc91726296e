/** Who clients are: users and their passwords, and SASL, by which clients prove that they know them. */
package io.millrace.broker.login;
