package io.millrace.console.data;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpError;
import io.millrace.api.record.RecordConverters;
import io.millrace.api.record.RecordConverters.Choice;
import io.millrace.api.record.RecordConverters.Content;
import io.millrace.api.record.RecordConverters.Part;
import io.millrace.api.record.RecordConverters.Reading;
import io.millrace.api.record.RecordConverters.Writing;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaRegistry;
import io.millrace.caller.CallerSchemas;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * Reads and writes keys and values with the plugins' converters. A request body may select converters in {@code key}
 * and {@code value}, each with a {@code name} (empty for none) and, for a converter that no connector uses,
 * {@code settings}. The default is the converter of the topic's connectors, or else the built-in schema registry.
 * A {@code schemaId} instead of a name selects the registry; reading ignores its value. Thread-safe.
 */
final class Converters {

    /**
     * The converted keys or values of a list of records.
     *
     * @param converterInfo describes the converter; null if there is none
     * @param readings      one per record, null for a null key or value; empty if nothing was converted
     */
    record Column(ObjectNode converterInfo, List<Reading> readings) {

        Reading of(int record) {
            return readings.isEmpty() ? null : readings.get(record);
        }
    }

    private static final String SCHEMA_ID = "schemaId";
    private static final Column UNCONVERTED = new Column(null, List.of());

    private final BundleContext context;
    private final ConverterAuthorizer authorizer;
    private final Supplier<CallerSchemas> schemas;

    Converters(BundleContext context, KafkaClients clients) {
        this.context = context;
        this.schemas = CallerSchemas.factory(context, clients);
        this.authorizer = new ConverterAuthorizer(context, Identity.parse(clients.principal()));
    }

    private Optional<RecordConverters> service() {
        ServiceReference<RecordConverters> reference = context.getServiceReference(RecordConverters.class);
        return Optional.ofNullable(reference == null ? null : context.getService(reference));
    }

    ObjectNode names() {
        ObjectNode response = Json.object();
        service().ifPresent(converters -> converters.names().forEach(response.withArray("names")::add));
        return response;
    }

    private Optional<Choice> choice(RecordConverters converters, String topic, Part part, JsonNode selection) {
        if (!selection.isObject()) {
            return converters.used(topic, part);
        }
        String name = selection.path("name").asText().strip();
        Map<String, String> settings = new HashMap<>();
        selection
                .path("settings")
                .properties()
                .forEach(setting ->
                        settings.put(setting.getKey(), setting.getValue().asText()));
        authorizer.checkSettings(settings);
        return name.isEmpty()
                ? Optional.empty()
                : Optional.of(settings.isEmpty() ? converters.named(name, part) : new Choice(name, settings, ""));
    }

    private static byte[] bytes(ConsumerRecord<byte[], byte[]> record, Part part) {
        return part == Part.KEY ? record.key() : record.value();
    }

    private static Content content(ConsumerRecord<byte[], byte[]> record, Part part) {
        Map<String, byte[]> headers = new HashMap<>();
        record.headers().forEach(header -> headers.put(header.key(), header.value()));
        return new Content(bytes(record, part), headers);
    }

    /** If the converter is unusable, nothing is converted and {@code converterInfo} has the reason. */
    Column read(String topic, Part part, JsonNode selections, List<ConsumerRecord<byte[], byte[]>> records)
            throws InterruptedException {
        RecordConverters converters = service().orElse(null);
        Choice choice = converters == null
                ? null
                : choice(converters, topic, part, selection(selections, part)).orElse(null);
        if (choice == null) {
            return usesRegistry(selection(selections, part)) ? readWithRegistry(part, records) : UNCONVERTED;
        }
        ObjectNode converterInfo = Json.object().put("name", choice.name()).put("origin", choice.origin());
        List<ConsumerRecord<byte[], byte[]>> nonNull =
                records.stream().filter(record -> bytes(record, part) != null).toList();
        try {
            List<Reading> converted = nonNull.isEmpty()
                    ? List.of()
                    : converters.read(
                            topic,
                            part,
                            choice,
                            nonNull.stream()
                                    .map(record -> content(record, part))
                                    .toList());
            List<Reading> all = new ArrayList<>();
            int next = 0;
            for (ConsumerRecord<byte[], byte[]> record : records) {
                all.add(bytes(record, part) == null ? null : converted.get(next++));
            }
            return new Column(converterInfo, all);
        } catch (IllegalArgumentException e) {
            return new Column(converterInfo.put("problem", e.getMessage()), List.of());
        }
    }

    private static boolean usesRegistry(JsonNode selection) {
        return !selection.isObject() || selection.has(SCHEMA_ID);
    }

    private Column readWithRegistry(Part part, List<ConsumerRecord<byte[], byte[]>> records) {
        ObjectNode converterInfo =
                Json.object().put("name", RegistryConverter.NAME).put("origin", "the node");
        try {
            List<Reading> readings = RegistryConverter.read(schemas.get(), records, part == Part.KEY);
            return new Column(readings.stream().allMatch(Objects::isNull) ? null : converterInfo, readings);
        } catch (HttpError e) {
            return new Column(converterInfo.put("problem", e.getMessage()), List.of());
        }
    }

    /**
     * Converts records that a client has consumed itself.
     *
     * @param request has records with {@code key}, {@code value} and {@code headers} in base64; each is optional
     */
    ObjectNode read(String topic, ObjectNode request) throws IOException, InterruptedException {
        authorizer.checkTopic("READ", topic);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (JsonNode item : request.path("records")) {
            RecordHeaders headers = new RecordHeaders();
            for (Map.Entry<String, JsonNode> header : item.path("headers").properties()) {
                headers.add(header.getKey(), header.getValue().binaryValue());
            }
            records.add(new ConsumerRecord<>(
                    topic,
                    0,
                    records.size(),
                    0,
                    TimestampType.CREATE_TIME,
                    0,
                    0,
                    item.path("key").binaryValue(),
                    item.path("value").binaryValue(),
                    headers,
                    Optional.empty()));
        }
        ObjectNode response = Json.object();
        ArrayNode converted = response.putArray("records");
        records.forEach(_ -> converted.addObject());
        for (Part part : Part.values()) {
            Column column = read(topic, part, request, records);
            for (int i = 0; i < records.size(); i++) {
                Reading reading = column.of(i);
                ObjectNode item = (ObjectNode) converted.get(i);
                item.put(
                        name(part),
                        reading == null || reading.json() == null ? bytes(records.get(i), part) : reading.json());
                String problem =
                        column.converterInfo() != null && column.converterInfo().has("problem")
                                ? column.converterInfo().path("problem").asText()
                                : reading == null ? "" : reading.problem();
                if (!problem.isEmpty()) {
                    item.put("problem", problem);
                }
            }
        }
        return response;
    }

    private static String name(Part part) {
        return part.name().toLowerCase(Locale.ROOT);
    }

    private static JsonNode selection(JsonNode selections, Part part) {
        return selections.path(name(part));
    }

    /**
     * Serializes one key or value, and returns its bytes and the headers that the converter adds.
     *
     * @param json          in the format that the console displays
     * @param recentRecords records of the topic, newest first; the first one supplies the schema
     */
    ObjectNode write(
            String topic,
            Part part,
            JsonNode selections,
            String json,
            List<ConsumerRecord<byte[], byte[]>> recentRecords)
            throws InterruptedException {
        Writing written =
                serialize(topic, part, selections, List.of(json), recentRecords).getFirst();
        if (written.content() == null) {
            throw new HttpError(422, written.problem());
        }
        ObjectNode response = Json.object().put("bytes", written.content().bytes());
        putHeaders(response, written.content());
        return response;
    }

    private List<Writing> serialize(
            String topic,
            Part part,
            JsonNode selections,
            List<String> json,
            List<ConsumerRecord<byte[], byte[]>> recentRecords)
            throws InterruptedException {
        authorizer.checkTopic("WRITE", topic);
        Optional<RegisteredSchema> schema = registeredSchema(topic, part, selection(selections, part));
        if (schema.isPresent()) {
            return RegistryConverter.write(schema.get(), json);
        }
        RecordConverters converters = service()
                .orElseThrow(() -> new HttpError(
                        503,
                        "converters are unavailable while the Connect runtime starts or stops; try again in a moment"));
        Choice choice = choice(converters, topic, part, selection(selections, part))
                .orElseThrow(() -> new HttpError(
                        422,
                        "there is no converter for " + topic + ": neither its connectors nor the node have a "
                                + name(part) + ".converter from a plugin"));
        Content template = recentRecords.stream()
                .filter(record -> bytes(record, part) != null)
                .findFirst()
                .map(record -> content(record, part))
                .orElse(null);
        try {
            return converters.write(
                    topic,
                    part,
                    choice,
                    json.stream()
                            .map(item -> item.getBytes(StandardCharsets.UTF_8))
                            .toList(),
                    template);
        } catch (IllegalArgumentException e) {
            throw new HttpError(422, e.getMessage());
        }
    }

    /** Returns the selected schema or, if the topic has no converter, the latest one of its subject. */
    private Optional<RegisteredSchema> registeredSchema(String topic, Part part, JsonNode selection) {
        if (selection.has(SCHEMA_ID)) {
            return Optional.of(schemas.get().byId(selection.get(SCHEMA_ID).asInt(), topic + "-" + name(part)));
        }
        if (selection.isObject()
                || service().flatMap(converters -> converters.used(topic, part)).isPresent()) {
            return Optional.empty();
        }
        try {
            return Optional.of(schemas.get().version(topic + "-" + name(part), SchemaRegistry.LATEST));
        } catch (HttpError e) {
            if (e.status() == 404) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static void putHeaders(ObjectNode response, Content written) {
        written.headers()
                .forEach((name, value) -> response.withArray("headers")
                        .addObject()
                        .put("name", name)
                        .put("value", value));
    }

    /**
     * Serializes several records. Stops at the first that fails, which gets a {@code problem} field.
     *
     * @param request has records with {@code key} and {@code value}; each is optional
     */
    ObjectNode write(String topic, ObjectNode request, List<ConsumerRecord<byte[], byte[]>> recentRecords)
            throws InterruptedException {
        JsonNode records = request.path("records");
        List<ObjectNode> results = new ArrayList<>();
        records.forEach(_ -> results.add(Json.object()));
        for (Part part : Part.values()) {
            List<Integer> present = IntStream.range(0, results.size())
                    .filter(record -> records.path(record).hasNonNull(name(part)))
                    .boxed()
                    .toList();
            if (present.isEmpty()) {
                continue;
            }
            List<Writing> written = serialize(
                    topic,
                    part,
                    request,
                    present.stream()
                            .map(record -> records.path(record).path(name(part)).asText())
                            .toList(),
                    recentRecords);
            for (int i = 0; i < written.size(); i++) {
                ObjectNode response = results.get(present.get(i));
                if (written.get(i).content() == null) {
                    response.put("problem", written.get(i).problem());
                    results.subList(present.get(i) + 1, results.size()).clear();
                } else {
                    response.put(name(part), written.get(i).content().bytes());
                    putHeaders(response, written.get(i).content());
                }
            }
        }
        ObjectNode response = Json.object();
        response.putArray("records").addAll(results);
        return response;
    }
}
