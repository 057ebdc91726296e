/** The web console and the REST proxy. Neither is loaded before its first request. */
package io.millrace.console;
