/** The web console's API for topics, records, groups and nodes, where no other REST route provides it. */
package io.millrace.console.data;
