package io.millrace.testing;

import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Reports at the end of a module's tests what Maven's summary leaves out: the time of each class, the reason for each
 * skip, and the command that replays each failure. With {@code -Dmillrace.strict}, a skip outside {@link AllowedSkips}
 * fails the build.
 *
 * <p>This is a session listener because JUnit swallows the exceptions of execution listeners.
 */
public final class BuildListener implements LauncherSessionListener {

    private static final String ALLOWED_SKIPS = ".ci/allowed-skips.txt";

    private final Outcomes outcomes = new Outcomes();
    private final Properties properties;
    private final String commandLine;
    private final PrintStream out;

    public BuildListener() {
        this(System.getProperties(), System.getenv().getOrDefault("MAVEN_CMD_LINE_ARGS", ""), System.out);
    }

    BuildListener(Properties properties, String commandLine, PrintStream out) {
        this.properties = properties;
        this.commandLine = commandLine;
        this.out = out;
    }

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        session.getLauncher().registerTestExecutionListeners(outcomes);
    }

    @Override
    public void launcherSessionClosed(LauncherSession session) {
        Path module = Path.of("").toAbsolutePath();
        Path root = Path.of(properties.getProperty("millrace.root", ""))
                .toAbsolutePath()
                .normalize();
        ReplayCommand replay = new ReplayCommand(
                root.relativize(module).toString(),
                properties.getProperty("millrace.suite", ""),
                Seed.get(),
                ReplayCommand.options(commandLine, properties));
        outcomes.timings().forEach(timing -> out.println("TIME " + timing));
        outcomes.skips().forEach(skip -> out.println("SKIPPED " + skip));
        outcomes.failures().forEach(test -> out.println("REPLAY " + replay.of(test.className(), test.method())));
        if (Boolean.parseBoolean(properties.getProperty("millrace.strict"))) {
            rejectSkips(root);
        }
    }

    private void rejectSkips(Path root) {
        AllowedSkips allowed;
        try {
            allowed = AllowedSkips.parse(Files.readAllLines(root.resolve(ALLOWED_SKIPS)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        List<Outcomes.Skip> rejected = outcomes.skips().stream()
                .filter(skip -> !allowed.allows(skip.message()))
                .toList();
        if (!rejected.isEmpty()) {
            throw new IllegalStateException("tests were skipped in a strict build: " + rejected
                    + "; install what they need in .ci/install, or add the skip and a reason to " + ALLOWED_SKIPS);
        }
    }
}
