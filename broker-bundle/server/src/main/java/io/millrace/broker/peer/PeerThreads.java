package io.millrace.broker.peer;

/**
 * Creates the long-lived threads that talk to other nodes, a few per node. They are platform threads, which the kernel
 * wakes directly and gives time slices. A virtual thread waits for a poller and a free carrier, which on a busy node
 * delays replicated records, and heartbeats for longer than the election timeout.
 */
public final class PeerThreads {

    private PeerThreads() {}

    public static Thread start(String name, Runnable task) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .start(task);
    }
}
