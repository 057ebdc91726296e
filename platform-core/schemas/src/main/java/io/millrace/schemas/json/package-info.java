/** JSON Schema, from draft 4 to 2020-12, and the validation of JSON data. */
package io.millrace.schemas.json;
