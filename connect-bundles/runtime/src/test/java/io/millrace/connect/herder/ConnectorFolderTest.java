package io.millrace.connect.herder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.connect.store.TargetState;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectorFolderTest {

    @TempDir
    private Path folder;

    private void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
    }

    private List<Map<String, String>> configs() {
        return ConnectorFolder.read(folder).connectors().stream().map(entry -> entry.connector().config()).toList();
    }

    private List<String> complaints() {
        return ConnectorFolder.read(folder).findings().stream().map(Finding::detail).toList();
    }

    /** The first three are those that Kafka Connect's standalone worker takes, which does not look at the name. */
    @ParameterizedTest
    @ValueSource(strings = {
        "{\"name\": \"c\", \"config\": {\"connector.class\": \"X\", \"tasks.max\": 2}}",
        "{\"name\": \"c\", \"connector.class\": \"X\", \"tasks.max\": \"2\"}",
        "# ours\nname=c\nconnector.class=X\ntasks.max : 2\n",
        "{\"config\": {\"name\": \" c \", \"connector.class\": \"X\", \"tasks.max\": 2}}",
        "[{\"name\": \"c\", \"config\": {\"connector.class\": \"X\", \"tasks.max\": 2,},},]",
        "// ours\n# ours, too\n{\"name\": \"c\", /* and this */ \"config\": {\"connector.class\": \"X\", \"tasks.max\": 2}}",
        "{\"name\": \"c\", \"config\": {\"name\": \"c\", \"connector.class\": \"X\", \"tasks.max\": \"2\"}, \"tasks\": [], \"type\": \"source\"}"})
    void everyFormOfAConnectorIsTheSame(String text) throws Exception {
        for (String name : List.of("c.json", "c.JSON", "c.properties")) {
            write(name, text);
            assertThat(complaints()).as(name).isEmpty();
            assertThat(configs()).as(name).containsExactly(Map.of("name", "c", "connector.class", "X", "tasks.max", "2"));
            Files.delete(folder.resolve(name));
        }
    }

    @Test
    void listsAreWrittenAsKafkaConnectHasThem() throws Exception {
        write("c.json", "{\"name\": \"c\", \"connector.class\": \"X\", \"topics\": [\"a\", \"b\", 3]}");
        assertThat(configs().getFirst()).containsEntry("topics", "a,b,3");
        write("c.json", "{\"name\": \"c\", \"connector.class\": \"X\", \"topics\": {\"a\": 1}}");
        assertThat(complaints()).containsExactly("file ignored: the value of \"topics\" must be a string, a number, true, false or a list of them");
    }

    @Test
    void aFileMayHaveSeveralConnectorsAndOnlyThoseThatChangeAreTakenOverAgain() throws Exception {
        String first = "{\"name\": \"a\", \"connector.class\": \"X\"}\n";
        write("some.json", first + "{\"name\": \"b\", \"connector.class\": \"X\"}");
        List<ConnectorFolder.Entry> before = ConnectorFolder.read(folder).connectors();
        write("some.json", first + "{\"name\": \"b\", \"connector.class\": \"Y\"}");
        List<ConnectorFolder.Entry> after = ConnectorFolder.read(folder).connectors();
        assertThat(after).extracting(entry -> entry.connector().name()).containsExactly("a", "b");
        assertThat(after.get(0).digest()).isEqualTo(before.get(0).digest());
        assertThat(after.get(1).digest()).isNotEqualTo(before.get(1).digest());
    }

    @Test
    void whatIsNotUsedIsNamedWithThePlaceAndTheMend() throws Exception {
        write("a.json", "{\"name\": \"a\",\n \"config\": {\"connector.class\": \"X\" \"file\": \"f\"}}");
        write("b.json", "{\"name\": \"b\", \"config\": {}}");
        write("c.json", "{\"config\": {\"connector.class\": \"X\"}}");
        write("d.json.txt", "{}");
        write("e.json", "");
        write("f.json", "{\"name\": \"good\", \"connector.class\": \"X\"}");
        write("g.properties", "name=good\nconnector.class=Y\n");
        write("h.json.bak", "an old one");
        ConnectorFolder read = ConnectorFolder.read(folder);
        assertThat(read.connectors()).extracting(entry -> entry.connector().name()).containsExactly("good");
        assertThat(read.findings()).extracting(Finding::name).containsExactly("a.json", "b.json", "c.json", "d.json.txt", "e.json", "g.properties");
        assertThat(read.findings()).extracting(Finding::state).containsOnly(State.FAILED);
        List<String> details = complaints();
        assertThat(details.get(0)).startsWith("file ignored: line 2, column ").contains("was expecting comma");
        assertThat(details.get(1)).contains("connector b has no \"connector.class\"");
        assertThat(details.get(2)).contains("has no \"name\"");
        assertThat(details.get(3)).contains("end in .json or .properties");
        assertThat(details.get(4)).contains("the file is empty");
        assertThat(details.get(5)).contains("the same name is defined in f.json");
    }

    @Test
    void whatIsUsedOtherwiseThanItMayBeMeantIsNamed() throws Exception {
        write("a.json", "{\"name\": \"a\", \"tasks.max\": 3, \"config\": {\"connector.class\": \"X\", \"file\": \"f\",\n \"file\": \"g\"}}");
        ConnectorFolder read = ConnectorFolder.read(folder);
        assertThat(read.connectors().getFirst().connector().config()).containsEntry("file", "g");
        assertThat(read.findings()).extracting(Finding::state).containsExactly(State.DEGRADED, State.DEGRADED);
        assertThat(complaints().get(0)).startsWith("line 2, column ").contains("Duplicate field 'file'");
        assertThat(complaints().get(1)).contains("tasks.max is outside \"config\" and is ignored");
    }

    @Test
    void theStateToBeginWithIsKept() throws Exception {
        write("a.json", "{\"name\": \"a\", \"initial_state\": \"stopped\", \"config\": {\"connector.class\": \"X\"}}");
        assertThat(ConnectorFolder.read(folder).connectors().getFirst().connector().initial()).isEqualTo(TargetState.STOPPED);
    }

    @Test
    void anyEncodingIsRead() throws Exception {
        String text = "{\"name\": \"caf\u00e9\", \"connector.class\": \"X\"}";
        for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16, StandardCharsets.ISO_8859_1)) {
            Files.write(folder.resolve("a.json"), text.getBytes(charset));
            assertThat(configs().getFirst()).as(charset.name()).containsEntry("name", "caf\u00e9");
        }
        assertThat(complaints()).singleElement().asString().contains("save it as UTF-8");
    }

    @Test
    void noFolderIsNoConnectors() {
        assertThat(ConnectorFolder.read(folder.resolve("none"))).isEqualTo(new ConnectorFolder(List.of(), List.of()));
    }
}
