/** Group membership of the nodes that use the same external cluster, and assignment of connector tasks to them. */
package io.millrace.remote.group;
