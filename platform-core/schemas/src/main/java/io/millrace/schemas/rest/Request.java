package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.api.http.HttpCall;
import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.format.InvalidDataException;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.TextFormat;
import io.millrace.schemas.registry.Contract;
import io.millrace.schemas.registry.ContractSyntax;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.Reference;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The parts of a request. Each accessor throws a {@link RegistryException} if its part is malformed. */
record Request(HttpCall call, List<String> variables, byte[] bytes, Permissions permissions) {

    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");

    /** Returns the path's subject or context as it is stored, without following an alias. */
    String scope() {
        return QualifiedSubject.parse(variables.getFirst()).toString();
    }

    /** Returns the path's subject as it is given, after checking that the caller may use it. */
    String subject(Operation operation) {
        permissions.require(operation, variables.getFirst());
        return variables.getFirst();
    }

    /**
     * Checks at once that the caller may use the path's subject.
     *
     * @return finds the subject that it stands for, and checks that one too
     */
    Function<RegistryState, String> resolver(Operation operation) {
        String given = subject(operation);
        return state -> {
            String subject = operation == Operation.DESCRIBE ? state.locate(given) : state.target(given);
            permissions.require(operation, subject);
            return subject;
        };
    }

    /** Returns the path's version number, or {@link RegistryState#LATEST}. */
    int version() {
        String text = variables.getLast();
        if (text.equals("latest") || text.equals("-1")) {
            return RegistryState.LATEST;
        }
        return integer(text)
                .filter(version -> version > 0)
                .orElseThrow(() -> new RegistryException(
                        ErrorCode.INVALID_VERSION,
                        "version '" + text + "' is not valid; use a number from 1 to " + Integer.MAX_VALUE
                                + " or 'latest'"));
    }

    /** Returns the path's schema id; -1, which no schema has, if it is not a number. */
    SchemaId id() {
        return SchemaId.of(integer(variables.getFirst()).orElse(-1));
    }

    SchemaId guid() {
        return SchemaId.of(guid(variables.getFirst()).orElseThrow(RegistryException::schemaNotFound));
    }

    private static Optional<UUID> guid(String text) {
        return Optional.of(text).filter(GUID.asMatchPredicate()).map(UUID::fromString);
    }

    /** Ignores case, because Confluent's Python client sends {@code True} and {@code False}. */
    boolean flag(String name) {
        String value = call.parameter(name).orElse("false");
        if (!value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw invalidParameter(name, "true or false");
        }
        return Boolean.parseBoolean(value);
    }

    String prefix() {
        return call.parameter("subjectPrefix").orElse("");
    }

    Optional<TextFormat> format() {
        return call.parameter("format")
                .filter(name -> !name.isEmpty())
                .map(name -> Stream.of(TextFormat.values())
                        .filter(format -> format.name().equalsIgnoreCase(name))
                        .findFirst()
                        .orElseThrow(() -> invalidParameter("format", "serialized or resolved")));
    }

    /** Whether the parameters {@code deleted} and {@code deletedOnly} select an item in this state. */
    boolean selects(boolean isDeleted) {
        boolean withDeleted = flag("deleted");
        return flag("deletedOnly") ? isDeleted : withDeleted || !isDeleted;
    }

    /** Applies the parameters {@code offset} and {@code limit}. A negative limit means none. */
    ArrayNode page(Stream<? extends JsonNode> items) {
        int limit = number("limit", -1);
        return Json.array()
                .addAll(items.skip(Math.max(0, number("offset", 0)))
                        .limit(limit < 0 ? Long.MAX_VALUE : limit)
                        .toList());
    }

    private int number(String name, int fallback) {
        return call.parameter(name)
                .map(text -> integer(text).orElseThrow(() -> invalidParameter(name, "an integer")))
                .orElse(fallback);
    }

    private static Optional<Integer> integer(String text) {
        try {
            return Optional.of(Integer.valueOf(text));
        } catch (NumberFormatException _) {
            return Optional.empty();
        }
    }

    private RegistryException invalidParameter(String name, String expected) {
        return new RegistryException(
                ErrorCode.INVALID_REQUEST,
                "the parameter " + name + " must be " + expected + ", not '"
                        + call.parameter(name).orElse("") + "'");
    }

    /** @param members those that the route honors; any other must be null or empty */
    JsonNode body(String... members) {
        JsonNode body;
        try {
            body = Json.parse(bytes);
        } catch (InvalidDataException e) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "the body is " + e.getMessage(), e);
        }
        if (!body.isObject()) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "the body must be a JSON object");
        }
        body.forEachEntry((name, value) -> {
            if (!List.of(members).contains(name) && !isEmpty(value)) {
                throw new RegistryException(
                        ErrorCode.INVALID_REQUEST,
                        "the field " + name + " is not supported; the fields are " + String.join(", ", members));
            }
        });
        return body;
    }

    private static boolean isEmpty(JsonNode value) {
        return value.isNull() || value.isContainerNode() && value.valueStream().allMatch(Request::isEmpty);
    }

    /** Returns the body as a schema for the path's subject, after checking that the caller may use both. */
    Registration registration(Operation operation) {
        String subject = subject(operation);
        // Clients send the last three back when they copy a response.
        JsonNode body = body(
                "schema",
                "schemaType",
                "references",
                "metadata",
                "ruleSet",
                "propagateSchemaTags",
                "id",
                "version",
                "guid",
                "subject",
                "ts",
                "deleted");
        ContractSyntax.checkMetadata("metadata", body.path("metadata"));
        ContractSyntax.checkRuleSet("ruleSet", body.path("ruleSet"));
        Contract contract = Contract.fromJson(body);
        String text = body.path("schema").asText("");
        if ((body.hasNonNull("schema") && !body.get("schema").isTextual())
                || (text.isBlank() && contract.equals(Contract.NONE))) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA,
                    "the field schema is required, and must be a string that holds the schema's text");
        }
        SchemaSource source = new SchemaSource(
                SchemaSource.type(body.path("schemaType").asText("AVRO")),
                text.isBlank() ? "" : text,
                references(body.path("references")),
                contract);
        permissions.requireReferences(source);
        return new Registration(
                subject,
                source,
                flag("normalize"),
                optionalNumber(body, "id"),
                body.path("version").intValue() == RegistryState.LATEST
                        ? RegistryState.LATEST
                        : optionalNumber(body, "version"),
                guid(body.path("guid").asText()).orElse(null),
                body.path("propagateSchemaTags").asBoolean());
    }

    private static List<Reference> references(JsonNode list) {
        Predicate<JsonNode> isComplete = item -> item.path("name").isTextual()
                && item.path("subject").isTextual()
                && item.path("version").isInt();
        if (!list.isMissingNode()
                && !list.isNull()
                && !(list.isArray() && list.valueStream().allMatch(isComplete))) {
            throw new RegistryException(
                    ErrorCode.INVALID_SCHEMA,
                    "the field references must be a list of objects with a name, a subject and a version number");
        }
        return list.valueStream()
                .map(item -> new Reference(
                        item.get("name").textValue(),
                        item.get("subject").textValue(),
                        item.get("version").intValue()))
                .toList();
    }

    /** Clients send 0 or -1 for an absent number. */
    static int optionalNumber(JsonNode body, String name) {
        if (body.hasNonNull(name) && !body.get(name).isInt()) {
            throw new RegistryException(
                    ErrorCode.INVALID_REQUEST,
                    "the field " + name + " must be a 32-bit integer, not " + body.get(name));
        }
        return Math.max(0, body.path(name).intValue());
    }
}
