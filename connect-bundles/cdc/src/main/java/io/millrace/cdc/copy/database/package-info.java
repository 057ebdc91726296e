/** What a copy needs from a source and from a target, whatever their kind. */
package io.millrace.cdc.copy.database;
