package io.millrace.schemas.protobuf;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.AnyProto;
import com.google.protobuf.ApiProto;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.SourceContextProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.TypeProto;
import com.google.protobuf.WrappersProto;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import io.millrace.schemas.format.InvalidSchemaException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Resolves the imports of one {@code .proto} file to its references or to the standard files. */
final class ProtoLinker {

    /** The name that Confluent's clients give to the file of a record's schema. */
    private static final String ROOT = "default";

    private static final Map<String, FileDescriptor> WELL_KNOWN = Stream.of(
                    AnyProto.getDescriptor(),
                    ApiProto.getDescriptor(),
                    DescriptorProtos.getDescriptor(),
                    DurationProto.getDescriptor(),
                    EmptyProto.getDescriptor(),
                    FieldMaskProto.getDescriptor(),
                    SourceContextProto.getDescriptor(),
                    StructProto.getDescriptor(),
                    TimestampProto.getDescriptor(),
                    TypeProto.getDescriptor(),
                    WrappersProto.getDescriptor())
            .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));
    /** The only resources of the bundle that an import can name. */
    private static final Pattern BUNDLED = Pattern.compile("(google/type|confluent|confluent/type)/[a-z_]+\\.proto");

    private final Map<String, String> imports;
    private final Map<String, FileDescriptor> linked = new HashMap<>();
    private final Map<String, Map<String, String>> parameters = new HashMap<>();
    private final Set<String> started = new HashSet<>();

    ProtoLinker(Map<String, String> imports) {
        this.imports = imports;
    }

    /** @throws InvalidSchemaException if the file or one that it imports is invalid or missing */
    ProtoFile link(String text) {
        return link(ROOT, text);
    }

    private ProtoFile link(String name, String text) {
        try {
            ProtoFileElement tree = ProtoParser.Companion.parse(Location.get(name), text);
            DescriptorBuilder builder = new DescriptorBuilder();
            FileDescriptorProto proto = builder.file(name, tree);
            FileDescriptor[] dependencies =
                    proto.getDependencyList().stream().map(this::dependency).toArray(FileDescriptor[]::new);
            String scope = proto.getPackage().isEmpty() ? "" : proto.getPackage() + ".";
            builder.parameters().forEach((path, values) -> parameters.put(scope + path, values));
            return new ProtoFile(FileDescriptor.buildFrom(proto, dependencies), parameters);
        } catch (DescriptorValidationException | RuntimeException e) {
            if (e instanceof IllegalStateException
                    && Objects.toString(e.getMessage()).contains(": edition is not")) {
                throw new InvalidSchemaException(ProtoPrinter.NO_EDITIONS, e);
            }
            throw new InvalidSchemaException(
                    Objects.toString(e.getMessage(), e.toString()).replace(" in " + ROOT + ":", " at "), e);
        }
    }

    FileDescriptor dependency(String name) {
        if (!imports.containsKey(name) && WELL_KNOWN.containsKey(name)) {
            return WELL_KNOWN.get(name);
        }
        if (started.add(name)) {
            linked.put(
                    name,
                    link(name, imports.containsKey(name) ? imports.get(name) : bundled(name))
                            .descriptor());
        }
        if (!linked.containsKey(name)) {
            throw new InvalidSchemaException(name + " imports itself");
        }
        return linked.get(name);
    }

    private static String bundled(String name) {
        // The Python and Node.js clients keep the same file under this path.
        String path = name.replace("confluent/types/", "confluent/type/");
        try (InputStream text =
                BUNDLED.matcher(path).matches() ? ProtoLinker.class.getResourceAsStream("/" + path) : null) {
            if (text == null) {
                throw new InvalidSchemaException("the import " + name
                        + " has no reference; register that file, and add a reference with this name");
            }
            return new String(text.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
