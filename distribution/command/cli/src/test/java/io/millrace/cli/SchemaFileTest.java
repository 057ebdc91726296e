package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SchemaFileTest {

    @TempDir
    private Path directory;

    @Test
    void aCarriageReturnEndsACommentOfProtobufButStaysInAString() throws IOException {
        Path file = Files.writeString(
                directory.resolve("A.PROTO"), "\ufeff// it's $1\roption a = \"\\\"\r\";\r/* \" */\r// it's\r\n");
        assertThat(SchemaFile.of(file).request())
                .containsEntry("schemaType", "PROTOBUF")
                .containsEntry("schema", "// it's $1\noption a = \"\\\"\r\";\n/* \" */\n// it's\r\n");
    }

    @Test
    void anotherEncodingIsRefused() throws IOException {
        Path file =
                Files.writeString(directory.resolve("a.avsc"), "{\n\"doc\":\"\u00fc\"}", StandardCharsets.ISO_8859_1);
        assertThatThrownBy(SchemaFile.of(file)::request).hasMessageStartingWith(file + ": line 2 is not UTF-8");
    }
}
