/** Request routing and JSON helpers. */
package io.millrace.console.route;
