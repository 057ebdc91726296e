package io.millrace.broker.replica;

/**
 * Creates the threads of a replication connection. They are platform threads, because every replicated record passes
 * through them: the kernel wakes one directly, whereas a virtual thread is woken through a poller and a carrier thread.
 * A node has at most four per other node.
 */
final class ReplicationThreads {

    private ReplicationThreads() {}

    static Thread start(String name, Runnable task) {
        return Thread.ofPlatform()
                .name(name)
                .daemon()
                .inheritInheritableThreadLocals(false)
                .start(task);
    }
}
