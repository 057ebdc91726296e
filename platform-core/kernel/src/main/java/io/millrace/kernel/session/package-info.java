/** Browser sessions. */
package io.millrace.kernel.session;
