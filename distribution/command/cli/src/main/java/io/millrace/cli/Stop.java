package io.millrace.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(name = "stop", mixinStandardHelpOptions = true, description = "Stop a running node gracefully.")
final class Stop implements Callable<Integer> {

    private static final int LIMIT_SECONDS = 15;
    private static final int LOOK_EVERY_MILLIS = 20;

    @Mixin
    private Target target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        long pid = target.exactly();
        Path data = target.data();
        ProcessHandle process = ProcessHandle.of(pid).filter(ProcessHandle::isAlive).orElseThrow(() -> new IOException("process " + pid + " has already exited"));
        if (!process.destroy()) {
            throw new IOException("process " + pid + " cannot be signalled to stop; it may belong to another user");
        }
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(LIMIT_SECONDS);
        while (process.isAlive() && Target.pidOn(data).isPresent()) {
            if (System.nanoTime() > end) {
                throw new IOException("process " + pid + " has not exited after " + LIMIT_SECONDS + " s; see " + data.resolve("logs"));
            }
            TimeUnit.MILLISECONDS.sleep(LOOK_EVERY_MILLIS);
        }
        List<Path> others = StartedNodes.ofUser().running();
        output.printResult("stopped (process " + pid + ")", Topics.row("pid", pid, "stopped", true, "still_running", others));
        if (!others.isEmpty() && !output.isJson()) {
            System.out.println("other nodes still running (select one with --data): " + String.join(", ", others.stream().map(Path::toString).toList()));
        }
        return 0;
    }
}
