package io.millrace.schemas.avro;

import io.millrace.schemas.format.Roles;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.SchemaCompatibility.Incompatibility;

/** Explains the verdict of Avro's schema resolution rules by field name. The library only gives field positions. */
final class AvroCompatibility {

    private final Roles roles;
    private final Set<String> problems = new LinkedHashSet<>();
    /** The named union branches that have been explained, so that a recursive type ends. */
    private final Set<String> explained = new HashSet<>();

    private AvroCompatibility(Roles roles) {
        this.roles = roles;
    }

    static List<String> problems(Schema reader, Schema writer, Roles roles) {
        AvroCompatibility check = new AvroCompatibility(roles);
        check.compare(reader, writer, "");
        return List.copyOf(check.problems);
    }

    private static List<Incompatibility> incompatibilities(Schema reader, Schema writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                .getResult()
                .getIncompatibilities();
    }

    private void compare(Schema reader, Schema writer, String prefix) {
        for (Incompatibility found : incompatibilities(reader, writer)) {
            explain(found, fieldPath(reader, found.getLocation(), prefix));
        }
    }

    private void explain(Incompatibility found, String path) {
        Schema reader = found.getReaderFragment();
        Schema writer = found.getWriterFragment();
        switch (found.getType()) {
            case READER_FIELD_MISSING_DEFAULT_VALUE ->
                report(path, "it has no default in " + roles.reader() + " and is missing in " + roles.writer());
            case TYPE_MISMATCH, NAME_MISMATCH -> reportTypes(path, reader, writer);
            case FIXED_SIZE_MISMATCH ->
                report(
                        path,
                        "it has " + reader.getFixedSize() + " bytes in " + roles.reader() + " and "
                                + writer.getFixedSize() + " in " + roles.writer());
            case MISSING_ENUM_SYMBOLS ->
                report(
                        path,
                        "the enum of " + roles.reader() + " has no default and lacks the symbols " + found.getMessage()
                                + " of " + roles.writer());
            case MISSING_UNION_BRANCH -> explainUnion(reader, writer, path);
        }
    }

    /** The library stops at a union, although the cause is usually a field inside an optional record. */
    private void explainUnion(Schema reader, Schema writer, String path) {
        for (Schema written : writer.isUnion() ? writer.getTypes() : List.of(writer)) {
            if (incompatibilities(reader, written).isEmpty()) {
                continue;
            }
            Integer counterpart = reader.getIndexNamed(written.getFullName());
            int reported = problems.size();
            if (counterpart != null
                    && (written.getType() != Schema.Type.RECORD || explained.add(written.getFullName()))) {
                compare(reader.getTypes().get(counterpart), written, path);
            }
            if (counterpart == null || reported == 0 && problems.isEmpty()) {
                reportTypes(path, reader, written);
            }
        }
        if (problems.isEmpty()) {
            reportTypes(path, reader, writer);
        }
    }

    private void reportTypes(String path, Schema reader, Schema writer) {
        report(
                path,
                "the type " + name(reader) + " of " + roles.reader() + " cannot read the type " + name(writer) + " of "
                        + roles.writer());
    }

    private void report(String path, String problem) {
        problems.add((path.isEmpty() ? "the top-level type" : "field " + path) + ": " + problem);
    }

    private static String name(Schema schema) {
        return schema.isUnion()
                ? schema.getTypes().stream().map(Schema::getFullName).toList().toString()
                : schema.getFullName();
    }

    /** Translates a location such as {@code /fields/2/type/items/fields/0} to {@code lines.price}. */
    private static String fieldPath(Schema root, String location, String prefix) {
        String path = prefix;
        Schema schema = root;
        Iterator<String> steps = List.of(location.split("/")).iterator();
        while (steps.hasNext()) {
            String step = steps.next();
            if (step.equals("fields") && schema.getType() == Schema.Type.RECORD) {
                int position = Integer.parseInt(steps.next());
                if (position >= schema.getFields().size()) {
                    break;
                }
                Schema.Field field = schema.getFields().get(position);
                path = path.isEmpty() ? field.name() : path + "." + field.name();
                schema = field.schema();
            } else if (step.equals("items") && schema.getType() == Schema.Type.ARRAY) {
                schema = schema.getElementType();
            } else if (step.equals("values") && schema.getType() == Schema.Type.MAP) {
                schema = schema.getValueType();
            }
        }
        return path;
    }
}
