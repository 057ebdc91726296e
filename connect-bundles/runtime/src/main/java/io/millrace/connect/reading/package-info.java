/** Converts record keys and values to and from readable JSON with the connectors' converters. */
package io.millrace.connect.reading;
