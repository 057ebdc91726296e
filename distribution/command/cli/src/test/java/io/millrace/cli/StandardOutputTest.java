package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class StandardOutputTest {

    private final ByteArrayOutputStream errors = new ByteArrayOutputStream();

    private int exitCodeAfterPrinting(OutputStream target) {
        StandardOutput output = new StandardOutput(target);
        PrintStream printer = new PrintStream(output, true, StandardCharsets.UTF_8);
        printer.print("first");
        printer.print("second");
        return output.exitCode(Status.TROUBLED, new PrintStream(errors, true, StandardCharsets.UTF_8));
    }

    @Test
    void aFailedWriteFailsTheCommandAndNothingIsWrittenAfterTheGap() {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        OutputStream fullOnce = new OutputStream() {
            private boolean hasFailed;

            @Override
            public void write(int value) throws IOException {
                if (!hasFailed) {
                    hasFailed = true;
                    throw new IOException("No space left on device");
                }
                written.write(value);
            }
        };
        assertThat(exitCodeAfterPrinting(fullOnce)).isEqualTo(1);
        assertThat(errors.toString(StandardCharsets.UTF_8)).contains("standard output", "No space left on device");
        assertThat(written.size()).isZero();
    }

    @Test
    void aBrokenPipeIsNotAFailure() throws IOException {
        Pipe pipe = Pipe.open();
        pipe.source().close();
        try (OutputStream broken = Channels.newOutputStream(pipe.sink())) {
            assertThat(exitCodeAfterPrinting(broken)).isEqualTo(Status.TROUBLED);
        }
        assertThat(errors.size()).isZero();
    }
}
