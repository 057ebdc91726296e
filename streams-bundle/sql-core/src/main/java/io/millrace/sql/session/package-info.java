/** A client's session: its settings, its transaction status, and the way of each statement through binder and executor. */
package io.millrace.sql.session;
