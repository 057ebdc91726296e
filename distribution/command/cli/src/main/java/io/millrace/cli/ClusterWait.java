package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import io.millrace.launcher.Quantity;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The gate of a rolling restart. */
@Command(
        name = "wait",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Wait until a node can be stopped safely.",
            "That is when it has caught up, and the other nodes keep every partition at min.insync.replicas and the"
                    + " metadata quorum at a majority. Also waits for a node that is still starting."
        },
        exitCodeListHeading = "Exit code:%n",
        exitCodeList = {
            "0:the node can be stopped",
            "1:the node is not running, rejects the request, or gave no response until the timeout",
            "2:invalid usage",
            Status.TROUBLED + ":it is still unsafe at the timeout; the last line says why"
        })
final class ClusterWait implements Callable<Integer> {

    private static final long POLL_MILLIS = 500;
    private static final long LAUNCH_MILLIS = 5_000;
    private static final int MIN_RESPONSE_MILLIS = 5_000;
    private static final int UNAVAILABLE = 503;

    @Option(
            names = "--timeout",
            paramLabel = "TIME",
            description = "How long to wait, such as 90s or 1h; 0 checks once (default: 10m).")
    private String timeout = "10m";

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        long limit = timeoutMillis();
        long start = System.nanoTime();
        String printed = "";
        while (true) {
            long left = limit - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start);
            String reason;
            try {
                return safe(target.rest()
                        .get("/health/safe-to-stop", Math.clamp(left, MIN_RESPONSE_MILLIS, Integer.MAX_VALUE)));
            } catch (IOException e) {
                boolean isUnsafe = e instanceof Target.StillStarting
                        || (e instanceof Rest.Refusal refusal && refusal.status() == UNAVAILABLE);
                // A service manager returns before the new process has locked its data directory.
                boolean mayBeLaunching = !(e instanceof Rest.Refusal) && limit - left < LAUNCH_MILLIS;
                if (!isUnsafe && (left <= 0 || !(mayBeLaunching || isNoResponse(e)))) {
                    throw e;
                }
                reason = e.getMessage();
            }
            if (left <= 0) {
                output.printResult("not safe to stop: " + reason, row("safe", false, "reason", reason));
                return Status.TROUBLED;
            }
            if (!reason.equals(printed)) {
                System.err.println("waiting: " + reason);
                printed = reason;
            }
            Thread.sleep(Math.min(left, POLL_MILLIS));
        }
    }

    /** A node that is being restarted does not respond for a while, and its name may not resolve. */
    private static boolean isNoResponse(Throwable failure) {
        return failure instanceof SocketException
                || failure instanceof SocketTimeoutException
                || failure instanceof UnknownHostException
                || (failure.getCause() != null && isNoResponse(failure.getCause()));
    }

    private int safe(Object response) throws IOException {
        if (!(response instanceof Map<?, ?> fields) || !"safe".equals(fields.get("status"))) {
            throw new IOException("the response is not from a Millrace node; check --url");
        }
        Object warning = fields.get("warning");
        return warning == null
                ? output.printResult("the node can be stopped safely", row("safe", true))
                : output.printResult("the node can be stopped, but " + warning, row("safe", true, "warning", warning));
    }

    private long timeoutMillis() {
        String millis = Quantity.in("timeout.ms", timeout.matches("\\d+") ? timeout + "s" : timeout);
        if (millis == null) {
            throw new ParameterException(
                    spec.commandLine(), "--timeout " + timeout + " is not a time; use a value such as 90s, 10m or 1h");
        }
        return Long.parseLong(millis);
    }
}
