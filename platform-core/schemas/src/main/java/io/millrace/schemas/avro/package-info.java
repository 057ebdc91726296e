/** Avro schemas and data. */
package io.millrace.schemas.avro;
