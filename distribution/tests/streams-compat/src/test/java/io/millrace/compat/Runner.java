package io.millrace.compat;

import io.millrace.compat.Result.Outcome;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs Kafka's tests, and writes one {@link Result} per line. */
final class Runner implements TestExecutionListener {

    /** Stops its application as soon as it runs, so the engine processes a record only by chance. */
    private static final String STARTUP_ONLY = "shouldGetToRunningWithWindowedTableInFKJ";

    private final PrintStream results;

    private final Runnable collectEvidence;

    private Runner(PrintStream results, Runnable collectEvidence) {
        this.results = results;
        this.collectEvidence = collectEvidence;
    }

    public static void main(String[] arguments) throws IOException {
        run(arguments, () -> {});
    }

    /**
     * Runs the tests and exits. The result file appears only when it is complete.
     *
     * @param arguments the result file, the excluded tests separated by commas, then the test classes
     * @param collectEvidence updates {@link Evidence} before and after each test
     */
    static void run(String[] arguments, Runnable collectEvidence) throws IOException {
        Path partial = Path.of(arguments[0] + ".partial");
        try (PrintStream results = new PrintStream(partial.toFile(), StandardCharsets.UTF_8)) {
            Launcher launcher = LauncherFactory.create(LauncherConfig.builder()
                    .enableLauncherSessionListenerAutoRegistration(false)
                    .build());
            // One at a time, so that a class that cannot be loaded does not prevent the others.
            for (String testClass : List.of(arguments).subList(2, arguments.length)) {
                launcher.execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(testClass))
                                .filters(excluding(List.of(arguments[1].split(","))))
                                .build(),
                        new Runner(results, collectEvidence));
            }
        }
        Files.move(partial, Path.of(arguments[0]));
        // A failed test may have left threads behind.
        System.exit(0);
    }

    private static PostDiscoveryFilter excluding(List<String> tests) {
        return test -> FilterResult.includedIf(!(test.getSource().orElse(null) instanceof MethodSource method
                && (tests.contains(Result.simpleName(method.getClassName()))
                        || tests.contains(Result.simpleName(method.getClassName()) + "#" + method.getMethodName()))));
    }

    @Override
    public void executionStarted(TestIdentifier test) {
        collectEvidence.run();
        Evidence.reset();
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        collectEvidence.run();
        if (Evidence.unsupportedFeature().isPresent()) {
            write(test, Outcome.UNSUPPORTED, Evidence.unsupportedFeature().get());
        } else if (result.getStatus() == Status.FAILED) {
            Throwable failure = result.getThrowable().orElseThrow();
            System.err.println("FAILED " + test.getUniqueId());
            failure.printStackTrace();
            write(test, Outcome.FAILED, test.getDisplayName() + ": " + failure);
        } else if (test.isTest()) {
            boolean passed = result.getStatus() == Status.SUCCESSFUL
                    && Evidence.hasEngineRun()
                    && !test.getUniqueId().contains(STARTUP_ONLY);
            write(test, passed ? Outcome.PASSED : Outcome.NOT_REACHED, "");
        }
        Evidence.reset();
    }

    private void write(TestIdentifier test, Outcome outcome, String detail) {
        Result result = switch (test.getSource().orElse(null)) {
            case MethodSource method ->
                new Result(Result.simpleName(method.getClassName()), method.getMethodName(), outcome, detail);
            case ClassSource type -> new Result(Result.simpleName(type.getClassName()), "", outcome, detail);
            case null, default -> new Result(test.getDisplayName(), "", outcome, detail);
        };
        results.println(result.toLine());
    }
}
