package io.millrace.demo;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SetupDirectoryTest {

    private static final String SERVER = "jdbc:postgresql://localhost:5432/shop";

    @TempDir
    private Path data;

    private List<Path> openAll() throws IOException {
        return List.of(
                SetupDirectory.open(data, false, 3, null, null).path(),
                SetupDirectory.open(data, false, 1, null, null).path(),
                SetupDirectory.open(data, false, 5, null, null).path(),
                SetupDirectory.open(data, false, 1, "localhost:9092", null).path(),
                SetupDirectory.open(data, false, 1, "localhost:9093", null).path(),
                SetupDirectory.open(data, false, 3, null, SERVER).path(),
                SetupDirectory.open(data, false, 3, null, SERVER + "2").path(),
                SetupDirectory.open(data, true, 3, null, null).path(),
                SetupDirectory.open(data, true, 3, null, SERVER).path());
    }

    @Test
    void eachSetupKeepsADirectoryOfItsOwnAndTheFirstHasTheOneThatWasNamed() throws IOException {
        List<Path> directories = openAll();
        assertThat(directories).doesNotHaveDuplicates().startsWith(data, data.resolve("1-node"));
        assertThat(openAll()).isEqualTo(directories);
    }

    @ParameterizedTest
    @CsvSource({
        "postgres broker,                      1,               , true",
        "postgres broker,                      3,               , false",
        "postgres broker,                      1, localhost:9092, false",
        "postgres node-1 node-2 node-3,        3,               , true",
        "postgres node-1 node-2 node-3,        2,               , false",
        "postgres node-1 node-2 node-3,        1,               , false",
        "postgres,                             1, localhost:9092, true",
        "postgres,                             1,               , false",
        "postgres broker node-1 node-2 node-3, 1,               , false",
        "postgres broker node-1 node-2 node-3, 3,               , false",
        "etc/postgres.properties broker,       1,               , false"
    })
    void dataOfAnEarlierReleaseIsContinuedOnlyByTheSetupThatWroteIt(
            String contents, int nodes, String kafka, boolean continued) throws IOException {
        for (String name : contents.split(" ", -1)) {
            Files.createDirectories(data.resolve(name));
        }
        assertThat(SetupDirectory.open(data, false, nodes, kafka, null).path().equals(data))
                .isEqualTo(continued);
    }

    @Test
    void newTablesOnTheUsersServerEmptyOnlyThatSetup() throws IOException {
        Path usersFile = Files.writeString(data.resolve("notes.txt"), "mine");
        SetupDirectory directory = SetupDirectory.open(data, false, 1, null, SERVER);
        assertThat(directory.belongsTo("16384")).isFalse();
        directory.resetFor("16384");
        Path broker = Files.createDirectory(directory.path().resolve("broker"));
        assertThat(directory.belongsTo("16384")).isTrue();

        directory.resetFor("16400");

        assertThat(directory.belongsTo("16384")).isFalse();
        assertThat(broker).doesNotExist();
        assertThat(usersFile).hasContent("mine");
    }

    private static Path writeJob(SetupDirectory directory, String job) throws IOException {
        Path jobs = Files.createDirectories(directory.path().resolve("etc/jobs"));
        String json = "{\"name\": \"order-stats\", \"job\": \"" + job + "\"}";
        return Files.writeString(jobs.resolve("order-stats.json"), json);
    }

    @Test
    void onlyTheJobFileOfAnEarlierReleaseIsRetained() throws IOException {
        SetupDirectory directory = SetupDirectory.open(data, false, 1, null, null);
        assertThat(directory.dslJobFile()).isEmpty();
        writeJob(directory, "OrderStats");
        assertThat(directory.dslJobFile()).isEmpty();
        Path file = writeJob(directory, "order-stats");
        assertThat(directory.dslJobFile()).contains(file);
    }

    @ParameterizedTest
    @CsvSource({"localhost:9092, true", ", false"})
    void aResetKeepsTheDslJobOnlyIfItsStateIsOnTheUsersKafka(String kafka, boolean retained) throws IOException {
        SetupDirectory directory = SetupDirectory.open(data, false, 1, kafka, SERVER);
        Path otherFile = Files.createFile(writeJob(directory, "order-stats").resolveSibling("other.json"));

        directory.resetFor("16384");

        assertThat(directory.dslJobFile().isPresent()).isEqualTo(retained);
        assertThat(otherFile).doesNotExist();
    }
}
