package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Browser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console navigates on its own after a login or logout, at any point of a test's next step. */
class BrowserIT {

    /** {@code leave} keeps its argument reachable, so that only the navigation ends a promise that waits for it. */
    private static final String FIRST_PAGE = """
            <h1>first</h1>
            <script>function leave(callback) { window.kept = callback; location.replace('second.html'); }</script>
            """;

    @TempDir
    private Path directory;

    private Browser browser;

    @BeforeEach
    void openFirstPage() throws IOException {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        Path first = Files.writeString(directory.resolve("first.html"), FIRST_PAGE);
        Files.writeString(
                directory.resolve("second.html"), "<button onclick=\"document.title = 'clicked'\">Go</button>");
        browser = Browser.open(
                Browser.executable().orElseThrow(), directory, first.toUri().toString());
    }

    @AfterEach
    void close() {
        if (browser != null) {
            browser.close();
        }
    }

    @Test
    void aWaitContinuesOnTheNextPage() {
        browser.await("!window.leave || new Promise(leave)");

        assertThat(browser.value("location.pathname").asText()).endsWith("second.html");
    }

    @Test
    void aClickContinuesOnTheNextPage() {
        browser.value("window.requestAnimationFrame = leave; true");

        browser.click("Go");

        assertThat(browser.value("document.title").asText()).isEqualTo("clicked");
    }

    @Test
    void anActionThatANavigationInterruptsIsNotRepeated() {
        assertThatThrownBy(() -> browser.value("new Promise(leave)")).hasMessageStartingWith("Runtime.evaluate: ");
    }
}
