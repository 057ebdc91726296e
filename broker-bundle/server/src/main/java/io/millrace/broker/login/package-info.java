/** Authentication: users, their credentials, and SASL. */
package io.millrace.broker.login;
