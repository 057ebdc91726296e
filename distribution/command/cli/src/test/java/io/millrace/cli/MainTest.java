package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

class MainTest {

    @TempDir
    private Path folder;

    private final PrintStream standardOut = System.out;
    private final PrintStream standardError = System.err;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final StringBuilder asked = new StringBuilder();
    private HttpServer server;

    @BeforeEach
    void serve() throws IOException {
        System.setOut(new PrintStream(output, true));
        System.setErr(System.out);
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            if (exchange.getRequestURI().getPath().equals("/plugins/events")) {
                exchange.sendResponseHeaders(200, 2);
                exchange.getResponseBody().write("[]".getBytes());
                exchange.close();
                return;
            }
            asked.append(exchange.getRequestMethod()).append(' ').append(exchange.getRequestURI()).append(' ')
                    .append(new String(exchange.getRequestBody().readAllBytes()));
            boolean refused = exchange.getRequestMethod().equals("DELETE");
            byte[] answer = (refused ? "{\"error_code\":404,\"message\":\"plugin x y is not installed\"}"
                    : "[{\"name\":\"jdbc\",\"version\":\"1.0.0\",\"state\":\"ACTIVE\",\"detail\":null}]").getBytes();
            exchange.sendResponseHeaders(refused ? 404 : 200, answer.length);
            exchange.getResponseBody().write(answer);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stopServing() {
        server.stop(0);
        System.setOut(standardOut);
        System.setErr(standardError);
    }

    @Test
    void pluginsAreListedAsATable() {
        assertThat(Main.run("plugin", "list", "--url", url())).isZero();
        assertThat(output.toString().lines()).containsExactly("NAME  VERSION  STATE   DETAIL", "jdbc  1.0.0    ACTIVE");
    }

    @Test
    void aPluginFileIsSentUnderItsName() throws IOException {
        Path file = Files.writeString(folder.resolve("my plugin.zip"), "bytes");
        assertThat(Main.run("plugin", "install", file.toString(), "--url", url())).isZero();
        assertThat(asked.toString()).startsWith("POST /plugins?filename=my%20plugin.zip&sha256=277089d91c0bdf4f2e6862ba7e4a07605119431f5d13f726dd352b06f1b206a9&tag=")
                .endsWith(" bytes").doesNotContain("signature");
    }

    @Test
    void anUpdateTakesNameAndSourceInThatOrder() throws IOException {
        Path file = Files.writeString(folder.resolve("jdbc-2.jar"), "bytes");
        assertThat(Main.run("plugin", "update", "jdbc", file.toString(), "--url", url())).isZero();
        assertThat(asked.toString()).startsWith("PUT /plugins/jdbc?filename=jdbc-2.jar&sha256=");
    }

    @Test
    void aFileWithAnotherChecksumIsNotSent() throws IOException {
        Path file = Files.writeString(folder.resolve("jdbc-2.jar"), "bytes");
        assertThat(Main.run("plugin", "install", file.toString(), "--sha256", "00ff", "--url", url())).isEqualTo(1);
        assertThat(output.toString()).contains("expected 00ff");
        assertThat(asked).isEmpty();
    }

    @Test
    void aSignatureBesideTheFileGoesAlong() throws IOException {
        Path file = Files.writeString(folder.resolve("jdbc-2.jar"), "bytes");
        assertThat(Main.run("plugin", "key", folder.resolve("acme").toString())).isZero();
        assertThat(Main.run("plugin", "sign", file.toString(), "--key", folder.resolve("acme.key").toString())).isZero();
        assertThat(Main.run("plugin", "install", file.toString(), "--url", url())).isZero();
        assertThat(asked.toString()).contains("&signature=" + Rest.encode(Files.readString(folder.resolve("jdbc-2.jar.sig")).strip()));
        assertThat(Main.run("plugin", "key", folder.resolve("acme").toString())).as("no key is overwritten").isEqualTo(1);
    }

    @Test
    void aRefusalIsOneLineWithThePlatformsWords() {
        assertThat(Main.run("plugin", "remove", "x y", "--url", url())).isEqualTo(1);
        assertThat(output.toString().lines()).containsExactly("millrace: plugin x y is not installed");
        assertThat(asked).hasToString("DELETE /plugins/x%20y ");
    }

    @Test
    void everyCommandTellsTheVersion() {
        assertThat(Main.run("--version")).isZero();
        assertThat(Main.run("start", "-V")).isZero();
        assertThat(Main.run("plugin", "list", "--version")).isZero();
        assertThat(output.toString().lines()).hasSize(3).allSatisfy(line -> assertThat(line).startsWith("Millrace "));
    }

    @Test
    void whereNothingRunsTheFolderIsNamed() {
        assertThat(Main.run("stop", "--data", folder.toString())).isEqualTo(1);
        assertThat(output.toString().lines()).singleElement().asString().contains("no Millrace node is running", folder.toString());
    }

    @Test
    void anUnknownCommandIsToldFromAFailure() {
        assertThat(Main.run("strat")).isEqualTo(2);
        assertThat(output.toString()).contains("strat", "did you mean start?");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "statsu | unknown command statsu; did you mean status?; see millrace --help", "sub | unknown command sub; did you mean consume?",
        "frobnicate | the commands are acl, backup, capture, cluster, completion, connector, consume, copy, demo,", "plugin instal x.jar | unknown command instal; did you mean install?; see millrace plugin --help",
        "start --lisen=a:1 | unknown option --lisen=a:1; did you mean --listen?", "status --dta x | did you mean --data?"})
    void aMistypedWordIsToldWithTheNearestOne(String typed, String told) {
        assertThat(Main.run(typed.split(" "))).isEqualTo(2);
        assertThat(output.toString().lines()).singleElement().asString().contains(told);
    }

    @Test
    void anAddressNeedsNoScheme() {
        assertThat(Main.run("status", "--url", url().replace("http://", "") + "/")).isZero();
        assertThat(asked).hasToString("GET /status ");
        assertThat(Main.run("plugin", "list", "--url", url().replace("http://", ""))).isZero();
    }

    @Test
    void ofSeveralThatRunElsewhereOneIsTakenOnlyIfTheyAreOneCluster() throws IOException {
        Path here = Path.of("/here/data");
        Path a = node("a", "one");
        Path b = node("b", "one");
        Path other = node("c", "other");
        assertThat(Target.oneOf(here, List.of())).isEqualTo(here);
        assertThat(Target.oneOf(here, List.of(other))).isEqualTo(other);
        assertThat(Target.oneOf(here, List.of(a, b))).as("the one that was started last").isEqualTo(b);
        assertThatThrownBy(() -> Target.oneOf(here, List.of(a, other))).hasMessageContainingAll("/here/data", "with --data: " + a + ", " + other);
        assertThatThrownBy(() -> Target.oneOf(here, List.of(Path.of("/x"), Path.of("/y")))).hasMessageContaining("with --data: /x, /y");
    }

    private Path node(String name, String cluster) throws IOException {
        Path data = folder.resolve(name);
        Files.createDirectories(data.resolve("broker"));
        Files.writeString(data.resolve("broker/meta.properties"), "cluster.id=" + cluster + "\n");
        return data;
    }

    @Test
    void whatDoesNotRunAnyMoreIsForgotten() throws IOException {
        StartedNodes nodes = new StartedNodes(folder.resolve("nodes"));
        nodes.add(folder.resolve("gone"));
        assertThat(folder.resolve("nodes")).isNotEmptyDirectory();
        assertThat(nodes.running()).isEmpty();
        assertThat(folder.resolve("nodes")).isEmptyDirectory();
    }

    @Test
    void everyOptionSaysWhatItsValueIs() {
        assertThat(optionsWithoutLabel(new CommandLine(new Main()))).isEmpty();
    }

    private static List<String> optionsWithoutLabel(CommandLine line) {
        Stream<String> own = line.getCommandSpec().options().stream().filter(option -> option.arity().max() > 0 && option.paramLabel().matches("<?arg\\d+>?"))
                .map(option -> line.getCommandSpec().qualifiedName() + " " + option.longestName());
        return Stream.concat(own, line.getSubcommands().values().stream().flatMap(command -> optionsWithoutLabel(command).stream())).toList();
    }

    @Test
    void topicsAreMadeWithTheOptionsOfKafkasOwnTool() {
        assertThat(new CommandLine(new Topics()).parseArgs("create", "orders", "--partitions", "3", "--replication-factor", "2", "--config", "retention.ms=-1").errors()).isEmpty();
    }

    private String url() {
        return "http://" + server.getAddress().getHostString() + ":" + server.getAddress().getPort();
    }
}
