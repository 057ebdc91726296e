/** Connections between the nodes of a cluster, beside those of clients: who calls says which node it is and what it wants. */
package io.millrace.broker.peer;
