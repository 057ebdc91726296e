package io.millrace.itest.workload;

/** The steady use of one feature. {@link Workload} calls {@link #step} from one thread, and verifies after its end. */
public interface Load extends AutoCloseable {

    /** Makes the next change, and remembers what was acknowledged. An exception fails the test. */
    void step(int number) throws Exception;

    /** Returns a number that rises while results arrive at the far end of the feature. Called from another thread. */
    long progress() throws Exception;

    /** Waits for the last results, compares them with a truth from outside Millrace, and returns a summary. */
    String verify() throws Exception;

    @Override
    default void close() throws Exception {}
}
