/** Serves the web console's static files. */
package io.millrace.console.page;
