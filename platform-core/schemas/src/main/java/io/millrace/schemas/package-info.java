/** The schema registry bundle. Nothing beyond its activator is loaded before the first request. */
package io.millrace.schemas;
