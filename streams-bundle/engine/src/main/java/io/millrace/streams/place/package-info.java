/** How the nodes of a cluster divide jobs among them. No threads, clocks or sockets here. */
package io.millrace.streams.place;
