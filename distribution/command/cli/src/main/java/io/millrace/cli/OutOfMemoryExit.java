package io.millrace.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.osgi.framework.BundleReference;
import org.slf4j.LoggerFactory;

/**
 * Ends the process when an {@link OutOfMemoryError} kills one of the node's own threads. Nothing restarts such a thread,
 * so the node would run on without, for example, its REST interface. Threads of plugins do not count.
 */
final class OutOfMemoryExit implements Thread.UncaughtExceptionHandler {

    /** As with {@code -XX:+ExitOnOutOfMemoryError}. */
    private static final int EXIT_CODE = 3;

    private static final String MESSAGE = "the node has run out of memory and stops; raise -Xmx in MILLRACE_OPTS, or"
            + " remove the job or connector that fills the heap";

    // Prepared in advance, because the heap may still be full.
    private final byte[] line = ("millrace: " + MESSAGE + "\n").getBytes(StandardCharsets.UTF_8);
    private final FileOutputStream standardError = new FileOutputStream(FileDescriptor.err);

    private OutOfMemoryExit() {}

    static void install() {
        // Loads and links the classes that the handler needs.
        isNodeLoader(Thread.currentThread().getContextClassLoader());
        isOutOfMemory(new Error());
        Thread.setDefaultUncaughtExceptionHandler(new OutOfMemoryExit());
    }

    @Override
    public void uncaughtException(Thread thread, Throwable failure) {
        if (isOutOfMemory(failure) && isNodeLoader(thread.getContextClassLoader())) {
            exit(thread, failure);
        }
        System.err.print("Exception in thread \"" + thread.getName() + "\" ");
        failure.printStackTrace(System.err);
    }

    private static boolean isOutOfMemory(Throwable failure) {
        return failure instanceof OutOfMemoryError || failure.getCause() instanceof OutOfMemoryError;
    }

    /** A plugin's threads have a class loader that wraps its bundle's, and a program's threads have one of their own. */
    private static boolean isNodeLoader(ClassLoader loader) {
        return loader instanceof BundleReference reference
                ? !reference.getBundle().getLocation().startsWith("millrace-plugin:")
                : loader == null || loader == ClassLoader.getSystemClassLoader();
    }

    /** Halts, because an orderly shutdown needs memory and the dead thread. The next start recovers as after a crash. */
    private synchronized void exit(Thread thread, Throwable failure) {
        try {
            standardError.write(line);
            LoggerFactory.getLogger(OutOfMemoryExit.class)
                    .error("thread {} died: {}", thread.getName(), MESSAGE, failure);
        } catch (IOException _) {
            // The exit code still tells.
        } finally {
            Runtime.getRuntime().halt(EXIT_CODE);
        }
    }
}
