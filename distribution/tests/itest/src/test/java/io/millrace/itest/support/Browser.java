package io.millrace.itest.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One page in a headless Chromium, driven through the DevTools protocol. Finds elements as a user would, by the text
 * of buttons and labels.
 */
public final class Browser implements AutoCloseable, WebSocket.Listener {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String SCREENSHOTS = "console.screenshots";
    private static final int DESKTOP_WIDTH = 1280;
    private static final int PHONE_WIDTH = 400;
    private static final Pattern ADDRESS = Pattern.compile("DevTools listening on (ws://\\S+)");

    /** Chromium's errors for an evaluation that a navigation interrupts. */
    private static final Pattern NAVIGATED = Pattern.compile("Runtime\\.evaluate: .*"
            + "(Inspected target navigated|Execution context was destroyed|Cannot find .*context)");

    /** Roles of the accessibility tree. */
    private static final Set<String> INTERACTIVE_ROLES = Set.of(
            "button",
            "link",
            "textbox",
            "searchbox",
            "combobox",
            "checkbox",
            "radio",
            "spinbutton",
            "DisclosureTriangle");

    private final Process process;
    private final WebSocket socket;
    private final AtomicInteger requestIds = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> pendingResponses = new ConcurrentHashMap<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final StringBuilder message = new StringBuilder();
    private String session;

    private Browser(Process process, String address) {
        this.process = process;
        socket = HttpClient.newHttpClient()
                .newWebSocketBuilder()
                .buildAsync(URI.create(address), this)
                .join();
    }

    /** Returns the Chromium executable, if the PATH has one. */
    public static Optional<Path> executable() {
        return Arrays.stream(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, "chromium"))
                .filter(Files::isExecutable)
                .findFirst();
    }

    /** @param directory for the browser's profile and output */
    public static Browser open(Path executable, Path directory, String url) throws IOException {
        Path output = directory.resolve("chromium.log");
        List<String> command = new ArrayList<>(List.of(
                executable.toString(),
                "--headless=new",
                "--disable-gpu",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--disable-quic",
                "--ignore-certificate-errors",
                "--hide-scrollbars",
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory.resolve("profile"),
                "about:blank"));
        if (System.getProperty("user.name").equals("root")) {
            // Chromium's sandbox does not work for root.
            command.add(1, "--no-sandbox");
        }
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        Matcher address = ADDRESS.matcher("");
        await("Chromium to listen", () -> address.reset(text(output)).find());
        Browser browser = new Browser(process, address.group(1));
        String page = browser.send("Target.createTarget", Map.of("url", "about:blank"))
                .path("targetId")
                .asText();
        browser.session = browser.send("Target.attachToTarget", Map.of("targetId", page, "flatten", true))
                .path("sessionId")
                .asText();
        browser.send("Runtime.enable", Map.of());
        browser.send("Log.enable", Map.of());
        browser.send("Page.enable", Map.of());
        try {
            browser.load(url);
        } catch (AssertionError e) {
            browser.close();
            throw e;
        }
        return browser;
    }

    /** Loads a page from scratch, as an external link does. */
    public void load(String url) {
        send("Page.navigate", Map.of("url", "about:blank"));
        await("location.href === 'about:blank'");
        send("Page.navigate", Map.of("url", url));
        await("document.querySelector('h1') !== null");
    }

    /** Clicks and returns the file that the browser then saves under this name. */
    public Path download(String button, Path directory, String name) throws IOException {
        Path file = directory.resolve(name);
        Files.deleteIfExists(file);
        send("Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
        click(button);
        await(
                "the download of " + name,
                () -> Files.exists(file) && !Files.exists(directory.resolve(name + ".crdownload")));
        return file;
    }

    /** Presses a button that copies something, and returns the clipboard's content. */
    public String copy(String button) {
        send(
                "Browser.grantPermissions",
                Map.of("permissions", List.of("clipboardReadWrite", "clipboardSanitizedWrite")));
        send("Emulation.setFocusEmulationEnabled", Map.of("enabled", true));
        value("navigator.clipboard.writeText('')");
        press(button);
        await("navigator.clipboard.readText().then(text => text !== '')");
        return value("navigator.clipboard.readText()").asText();
    }

    /** Waits until the elements that the selector finds have exactly these texts. */
    public void awaitTexts(String selector, String... texts) {
        await("JSON.stringify([...document.querySelectorAll(" + quoted(selector)
                + ")].map(one => one.innerText.trim())) === JSON.stringify(" + JSON.valueToTree(texts) + ")");
    }

    /** Toggles the checkbox with exactly this label. */
    public void toggle(String label) {
        String found = "[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('label')].find(one =>"
                + " one.innerText.trim() === "
                + quoted(label) + ")";
        await("Boolean(" + found + ")");
        value(found + ".click()");
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private interface Condition {
        boolean isMet();
    }

    private static void await(String description, Condition condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.isMet()) {
            if (System.nanoTime() > deadline) {
                throw new AssertionError("waited " + TIMEOUT + " for " + description);
            }
            Pause.aMoment();
        }
    }

    private JsonNode send(String method, Map<String, ?> parameters) {
        int id = requestIds.incrementAndGet();
        ObjectNode request = JSON.createObjectNode().put("id", id).put("method", method);
        request.set("params", JSON.valueToTree(parameters));
        if (session != null) {
            request.put("sessionId", session);
        }
        CompletableFuture<JsonNode> response = new CompletableFuture<>();
        pendingResponses.put(id, response);
        socket.sendText(request.toString(), true).join();
        try {
            JsonNode message = response.get(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            if (message.has("error")) {
                throw new AssertionError(method + ": " + message.get("error"));
            }
            return message.path("result");
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError(method + " got no response", e);
        }
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence data, boolean last) {
        message.append(data);
        if (last) {
            receive(message.toString());
            message.setLength(0);
        }
        from.request(1);
        return null;
    }

    private void receive(String text) {
        try {
            JsonNode received = JSON.readTree(text);
            JsonNode parameters = received.path("params");
            switch (received.path("method").asText()) {
                case "" -> pendingResponses.remove(received.path("id").asInt()).complete(received);
                case "Runtime.exceptionThrown" ->
                    errors.add(parameters.path("exceptionDetails").toString());
                case "Log.entryAdded" -> {
                    if (parameters.path("entry").path("level").asText().equals("error")) {
                        errors.add(parameters.path("entry").toString());
                    }
                }
                default -> {}
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns script errors and violations of the content security policy. */
    public List<String> errors() {
        return errors;
    }

    /** Evaluates the expression in the page, and awaits the result if it is a promise. */
    public JsonNode value(String expression) {
        JsonNode response =
                send("Runtime.evaluate", Map.of("expression", expression, "awaitPromise", true, "returnByValue", true));
        if (response.has("exceptionDetails")) {
            throw new AssertionError(expression + ": " + response.get("exceptionDetails"));
        }
        return response.path("result").path("value");
    }

    /** Waits until the expression is true, on this page or on one that it navigates to. */
    public void await(String expression) {
        try {
            await(expression, () -> isTrue(expression));
        } catch (AssertionError e) {
            throw new AssertionError(
                    e.getMessage() + "; the page shows: "
                            + value("(document.body?.innerText ?? '')").asText() + errors,
                    e);
        }
    }

    private boolean isTrue(String expression) {
        try {
            return value(expression).asBoolean();
        } catch (AssertionError e) {
            if (NAVIGATED.matcher(e.getMessage()).lookingAt()) {
                return false;
            }
            throw e;
        }
    }

    public void awaitText(String text) {
        await("(document.body?.innerText ?? '').includes(" + quoted(text) + ")");
    }

    private static String quoted(String text) {
        return JSON.valueToTree(text).toString();
    }

    /** Clicks the button or link with this first line or accessible name, in the open dialog if there is one. */
    public void click(String text) {
        awaitFrame();
        value(button(text) + ".click()");
    }

    /** Like {@link #click}, but uses the keyboard. */
    public void press(String text) {
        awaitFrame();
        value(button(text) + ".focus()");
        send(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyDown", "key", "Enter", "code", "Enter", "windowsVirtualKeyCode", 13, "text", "\r"));
        send(
                "Input.dispatchKeyEvent",
                Map.of("type", "keyUp", "key", "Enter", "code", "Enter", "windowsVirtualKeyCode", 13));
    }

    /** Presses a key, such as {@code Tab} or {@code Ctrl+Enter}, in the element that has the focus. */
    public void key(String keys) {
        String key = keys.replace("Ctrl+", "");
        int code = Map.of("Tab", 9, "Enter", 13, "Escape", 27, "Space", 32, "A", 65)
                .get(key);
        int modifiers = keys.startsWith("Ctrl+") ? 2 : 0;
        for (String type : List.of("rawKeyDown", "keyUp")) {
            send(
                    "Input.dispatchKeyEvent",
                    Map.of("type", type, "key", key, "windowsVirtualKeyCode", code, "modifiers", modifiers));
        }
    }

    /** Types into the element that has the focus. */
    public void insert(String text) {
        send("Input.insertText", Map.of("text", text));
    }

    /** Replaces the text of the SQL editor, whose field holds only the selection. */
    public void typeSql(String text) {
        await("document.getElementById('statement') !== null");
        value("document.getElementById('statement').focus()");
        key("Ctrl+A");
        insert(text);
    }

    /** The page renders once per frame, so a dialog that the last click opened exists after this call. */
    private void awaitFrame() {
        await("new Promise(drawn => requestAnimationFrame(() => drawn(true)))");
    }

    private String button(String text) {
        String found = "[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('button, a,"
                + " summary')].find(one => !one.disabled && one.checkVisibility() &&"
                + " [one.innerText.trim().split('\\n"
                + "')[0], one.ariaLabel].includes("
                + quoted(text) + "))";
        await(found + " !== undefined");
        return found;
    }

    /** Returns the interactive elements that have no accessible name. */
    public List<String> unnamedElements() {
        List<String> found = new ArrayList<>();
        for (JsonNode node : send("Accessibility.getFullAXTree", Map.of()).path("nodes")) {
            String role = node.path("role").path("value").asText();
            if (!node.path("ignored").asBoolean()
                    && INTERACTIVE_ROLES.contains(role)
                    && node.path("name").path("value").asText().isBlank()) {
                found.add(role + " " + node.path("properties"));
            }
        }
        return found;
    }

    /** Types into the field whose label starts with the given text. */
    public void type(String label, String text) {
        awaitFrame();
        String found = "[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('label')]"
                + ".find(one => one.checkVisibility() && one.innerText.trim().startsWith(" + quoted(label)
                + "))?.control";
        await("Boolean(" + found + ")");
        value(found + ".focus()");
        value(found + ".select?.()");
        send("Input.insertText", Map.of("text", text));
    }

    /** Selects a value in the list whose label starts with the given text. */
    public void choose(String label, String value) {
        String found = "[...(document.querySelector('dialog[open]') ?? document).querySelectorAll('label')]"
                + ".find(one => one.checkVisibility() && one.innerText.trim().startsWith(" + quoted(label)
                + "))?.control";
        await("Boolean(" + found + ")");
        value("{const list = " + found + "; list.value = " + quoted(value)
                + "; list.dispatchEvent(new Event('change', {bubbles: true}))}");
    }

    /** Selects a file in the page's file input. */
    public void selectFile(Path file) {
        await("document.querySelector('input[type=file]') !== null");
        String field = send("Runtime.evaluate", Map.of("expression", "document.querySelector('input[type=file]')"))
                .path("result")
                .path("objectId")
                .asText();
        send("DOM.setFileInputFiles", Map.of("files", List.of(file.toString()), "objectId", field));
    }

    public void resize(int width, int height) {
        send(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", width < 600));
    }

    void setColorScheme(boolean dark) {
        send(
                "Emulation.setEmulatedMedia",
                Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", dark ? "dark" : "light"))));
    }

    void saveScreenshot(Path file) throws IOException {
        JsonNode page =
                value("({x: 0, y: 0, width: innerWidth, height: document.documentElement.scrollHeight, scale: 1})");
        Files.write(
                file,
                Base64.getDecoder()
                        .decode(send("Page.captureScreenshot", Map.of("clip", page, "captureBeyondViewport", true))
                                .path("data")
                                .asText()));
    }

    /**
     * Checks that every interactive element has an accessible name. With {@code -Dconsole.screenshots=DIRECTORY} it
     * also saves a screenshot in that directory.
     */
    public void inspect(String name) throws IOException {
        awaitFrame();
        assertThat(unnamedElements()).as(name).isEmpty();
        String directory = System.getProperty(SCREENSHOTS);
        if (directory != null) {
            saveScreenshot(Path.of(directory, name + ".png"));
        }
    }

    /**
     * Like {@link #inspect}, on a desktop and on a phone, on neither of which the page may be wider than the window. The
     * screenshots include the dark theme.
     */
    public void inspectLayouts(String name) throws IOException {
        for (int width : new int[] {PHONE_WIDTH, DESKTOP_WIDTH}) {
            resize(width, 800);
            await("document.documentElement.clientWidth === %d && document.documentElement.scrollWidth <= %<d"
                    .formatted(width));
            inspect(width == PHONE_WIDTH ? name + "-phone" : name);
        }
        if (System.getProperty(SCREENSHOTS) != null) {
            setColorScheme(true);
            inspect(name + "-dark");
            setColorScheme(false);
        }
    }

    @Override
    public void close() {
        socket.abort();
        process.descendants().forEach(ProcessHandle::destroy);
        process.destroy();
        process.onExit().join();
    }
}
