/** Captures that a SQL source owns. */
package io.millrace.cdc.owned;
