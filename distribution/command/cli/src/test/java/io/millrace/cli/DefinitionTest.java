package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DefinitionTest {

    private static final Set<String> FIELDS = Set.of("name");

    @TempDir
    private Path directory;

    @Test
    void readsNameAndSettingsFromNestedAndFlatFiles() throws IOException {
        for (String text : List.of(
                "{\"name\": \"a\", \"config\": {\"topics\": [\"x\", \"y\"], \"tasks.max\": 2}}",
                "{\"name\": \"a\", \"topics\": \"x,y\", /* two */ \"tasks.max\": \"2\",}")) {
            Definition definition = Definition.of(List.of(file("c.json", text)), FIELDS);
            assertThat(definition.argument(0, "name")).isEqualTo("a");
            assertThat(definition.settings()).isEqualTo(Map.of("topics", "x,y", "tasks.max", "2"));
        }
        assertThat(Definition.of(List.of(file("c.properties", "name=a\r\ntopics=x,y\r\n")), FIELDS)
                        .settings())
                .isEqualTo(Map.of("topics", "x,y"));
    }

    @Test
    void argumentsOverrideTheFileInAnyOrder() throws IOException {
        String file = file("c.json", "{\"name\": \"a\", \"config\": {\"topics\": \"x\"}}");
        Definition definition = Definition.of(List.of("b", "topics=y=z", file), FIELDS);
        assertThat(definition.argument(0, "name")).isEqualTo("b");
        assertThat(definition.settings()).isEqualTo(Map.of("topics", "y=z"));
    }

    @Test
    void aValueWithAFileExtensionIsStillASetting() throws IOException {
        assertThat(Definition.of(List.of("file=/tmp/x.json", "db=/etc/x.properties"), FIELDS)
                        .settings())
                .isEqualTo(Map.of("file", "/tmp/x.json", "db", "/etc/x.properties"));
    }

    @Test
    void reportsTheNameAndLineOfAMalformedFile() throws IOException {
        String file = file("c.json", "{\"name\": \"a\",\n\"config\" {}}");
        assertThatThrownBy(() -> Definition.of(List.of(file), FIELDS))
                .isInstanceOf(IOException.class)
                .hasMessageContainingAll(file, "line 2");
        assertThatThrownBy(() -> Definition.of(List.of("absent.json"), FIELDS))
                .hasMessageContaining("file absent.json does not exist");
        String list = file("list.json", "[]");
        assertThatThrownBy(() -> Definition.of(List.of(list), FIELDS)).hasMessageContaining("expected a JSON object");
    }

    private String file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text).toString();
    }
}
