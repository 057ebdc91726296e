/** What the registry needs from a schema language. */
package io.millrace.schemas.format;
