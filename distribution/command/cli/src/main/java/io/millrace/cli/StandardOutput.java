package io.millrace.cli;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Objects;

/**
 * A command's standard output. Remembers the first write error, which {@link PrintStream} would swallow, so that the
 * command can fail with it. Thread-safe.
 */
final class StandardOutput extends OutputStream {

    private final OutputStream target;
    private IOException failure;

    StandardOutput(OutputStream target) {
        this.target = target;
    }

    /** Replaces {@link System#out}. */
    static StandardOutput install() {
        StandardOutput output = new StandardOutput(new FileOutputStream(FileDescriptor.out));
        System.setOut(new PrintStream(output, true, System.out.charset()));
        return output;
    }

    @Override
    public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        // A later write could succeed, and leave a gap in the middle of the output.
        if (failure != null) {
            throw failure;
        }
        try {
            target.write(bytes, offset, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    /** @return 1 if output was lost, otherwise the command's code. A broken pipe, as with {@code head}, is no error. */
    synchronized int exitCode(int commandExitCode, PrintStream errors) {
        if (failure == null || isBrokenPipe(failure)) {
            return commandExitCode;
        }
        errors.println(
                "millrace: cannot write to standard output: " + failure.getMessage() + "; the output is incomplete");
        return 1;
    }

    /** Java reports no errno and localizes the message, so this compares it with that of a deliberately broken pipe. */
    private static boolean isBrokenPipe(IOException failure) {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                sink.write(ByteBuffer.allocate(1));
            }
            return false;
        } catch (IOException e) {
            return Objects.equals(e.getMessage(), failure.getMessage());
        }
    }
}
