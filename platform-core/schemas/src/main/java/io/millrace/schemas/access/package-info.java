/** Maps subjects to the ACLs of their topics. */
package io.millrace.schemas.access;
