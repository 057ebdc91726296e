package io.millrace.cli;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A subject and a schema in a file, as the parameters of a command. */
final class SchemaFile {

    private static final Pattern REFERENCE = Pattern.compile("([^=]+)=(.+):(\\d{1,9})");
    private static final Pattern PROTO_TOKEN =
            Pattern.compile("(?s)(//[^\r\n]*+|/\\*.*?\\*/|([\"'])(?:\\\\.|(?!\\2)[^\n])*+\\2)|\r(?!\n)");

    @Parameters(index = "0", paramLabel = "SUBJECT")
    private String subject;

    @Parameters(index = "1", paramLabel = "FILE", description = "An .avsc, .proto or .json (JSON Schema) file.")
    private Path file;

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json (default: by the file's extension).")
    private String type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT:VERSION",
            description = "A registered schema that this one imports or refers to by NAME. Repeatable.")
    private List<String> references = List.of();

    static SchemaFile of(Path file) {
        SchemaFile schema = new SchemaFile();
        schema.file = file;
        return schema;
    }

    String subject() {
        return subject;
    }

    /** Returns the body of a request to the registry. */
    Map<String, Object> request() throws IOException {
        if (!Files.isRegularFile(file)) {
            throw new IOException("file " + file + " does not exist or is not a regular file");
        }
        List<Map<String, Object>> parsed = new ArrayList<>();
        for (String reference : references) {
            Matcher parts = REFERENCE.matcher(reference);
            if (!parts.matches()) {
                throw new IOException(
                        "--reference " + reference + " is not NAME=SUBJECT:VERSION, such as money.proto=money:1");
            }
            parsed.add(Map.of(
                    "name", parts.group(1), "subject", parts.group(2), "version", Integer.valueOf(parts.group(3))));
        }
        return Map.of("schemaType", type(), "schema", text(), "references", parsed);
    }

    /** Protobuf's parsers end a comment only at LF, so a lone CR outside of string literals becomes one. */
    private String text() throws IOException {
        String text = TextFile.readUnicode(file);
        return type().equals("PROTOBUF")
                ? PROTO_TOKEN.matcher(text).replaceAll(token -> token.group(1) != null ? "$1" : "\n")
                : text;
    }

    private String type() throws IOException {
        if (type != null) {
            return type.toUpperCase(Locale.ROOT);
        }
        return switch (file.getFileName().toString().toLowerCase(Locale.ROOT).replaceFirst(".*\\.", "")) {
            case "avsc" -> "AVRO";
            case "proto" -> "PROTOBUF";
            case "json" -> "JSON";
            default ->
                throw new IOException("the type of " + file + " is unknown; use the extension .avsc, .proto or .json");
        };
    }
}
