/** Protobuf schemas and data. Wire parses the text, and protobuf-java checks the descriptors and handles the data. */
package io.millrace.schemas.protobuf;
