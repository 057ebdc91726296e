/** Runs a program's {@code main} method inside the node, as if the program had a JVM of its own. */
package io.millrace.hosted.process;
