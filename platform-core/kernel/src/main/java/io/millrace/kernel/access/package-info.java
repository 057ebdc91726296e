/** Authentication and authorization for the REST API, and its user and session routes. */
package io.millrace.kernel.access;
