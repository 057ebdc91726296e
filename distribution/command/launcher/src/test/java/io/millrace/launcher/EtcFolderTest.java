package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EtcFolderTest {

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource({
        "milrace.properties, did you mean millrace.properties?", "millrace.properties.txt, did you mean millrace.properties?", "Millrace.Propertys, did you mean millrace.properties?",
        "millrace.yml, did you mean millrace.properties?", "server.properties, settings belong in millrace.properties", "shop.json, connector files belong in connectors/ and job files in jobs/",
        "log-back.xml, did you mean logback.xml?", "conectors/shop.json, did you mean connectors?", "job/count.json, did you mean jobs?",
        "jobs/count.json.txt, job file names must end in .json", "jobs/count.yaml, job file names must end in .json"})
    void aFileThatWasMeantToBeReadIsNamedWithItsMend(String name, String mend) throws IOException {
        write(name, "");
        String told = name.startsWith("jobs/") ? name : name.replaceFirst("/.*", "");
        assertThat(new EtcFolder(folder).unread()).containsExactly(folder.resolve(told) + " is ignored; " + mend);
    }

    @ParameterizedTest
    @ValueSource(strings = {"millrace.properties", "logback.xml", "connectors/shop.JSON", "jobs/README.md", "db.properties", "secrets/token", "plugin-keys/acme.pub",
        "millrace.properties.bak", "millrace.properties~", ".millrace.properties.swp", "connectors/db.properties"})
    void whatIsReadOrLiesThereForOthersIsNot(String name) throws IOException {
        write(name, "user=me\n");
        assertThat(new EtcFolder(folder).unread()).isEmpty();
    }

    @Test
    void lettersOfWhichNobodyCanTellAreWarnedOfUnlessTheyAreInACommentOnly() throws Exception {
        for (String text : List.of("# für alle\ncluster=a\n", "cluster=für alle\n")) {
            Files.write(folder.resolve("millrace.properties"), text.getBytes(StandardCharsets.ISO_8859_1));
            Configuration configuration = new Configuration(Map.of("cluster", ConfigKey.parse("cluster", "string | | what")));
            new EtcFolder(folder).apply(configuration);
            assertThat(configuration.warnings()).as(text).hasSize(text.startsWith("#") ? 0 : 1);
        }
    }

    @Test
    void theFolderAboveTheOneThatIsMeantIsToldFromIt() throws IOException {
        write("etc/millrace.properties", "");
        assertThat(new EtcFolder(folder).unread()).singleElement().asString().contains("pass --etc " + folder.resolve("etc"));
    }

    @Test
    void aFileIsNoFolder() throws IOException {
        Path file = write("millrace.properties", "");
        assertThatThrownBy(() -> new EtcFolder(file).check()).hasMessage(file + " is a file; --etc takes the directory that contains millrace.properties, such as " + folder);
    }

    private Path write(String name, String content) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, content);
    }
}
