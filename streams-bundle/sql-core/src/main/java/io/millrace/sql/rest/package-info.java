/** The REST route that {@code millrace sql} and the console use. */
package io.millrace.sql.rest;
