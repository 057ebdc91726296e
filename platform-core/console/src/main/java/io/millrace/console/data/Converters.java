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
import io.millrace.console.client.KafkaClients;
import io.millrace.console.route.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * What plugins' converters make of keys and values. A request may have {@code key} and {@code value} in its body, each with the {@code name} of a converter, empty for
 * none, and {@code settings} if nobody uses it; what is not there is read as the topic's connectors read it. Thread-safe.
 */
final class Converters {

    /** By what keys or values are read; {@code readings} has one for each record, null where there is nothing to read, or is empty if all stay as they are. */
    record Column(ObjectNode about, List<Reading> readings) {

        Reading of(int record) {
            return readings.isEmpty() ? null : readings.get(record);
        }
    }

    private static final Column AS_THEY_ARE = new Column(null, List.of());

    private final BundleContext context;
    private final ConverterRights rights;

    Converters(BundleContext context, KafkaClients clients) {
        this.context = context;
        this.rights = new ConverterRights(context, Identity.parse(clients.principal()));
    }

    private Optional<RecordConverters> service() {
        ServiceReference<RecordConverters> reference = context.getServiceReference(RecordConverters.class);
        return Optional.ofNullable(reference == null ? null : context.getService(reference));
    }

    ObjectNode names() {
        ObjectNode answer = Json.object();
        service().ifPresent(converters -> converters.names().forEach(answer.withArray("names")::add));
        return answer;
    }

    private Optional<Choice> choice(RecordConverters converters, String topic, Part part, JsonNode wish) {
        if (!wish.isObject()) {
            return converters.used(topic, part);
        }
        String name = wish.path("name").asText().strip();
        Map<String, String> settings = new HashMap<>();
        wish.path("settings").properties().forEach(setting -> settings.put(setting.getKey(), setting.getValue().asText()));
        rights.checkSettings(settings);
        return name.isEmpty() ? Optional.empty() : Optional.of(settings.isEmpty() ? converters.named(name, part) : new Choice(name, settings, ""));
    }

    private static byte[] bytes(ConsumerRecord<byte[], byte[]> record, Part part) {
        return part == Part.KEY ? record.key() : record.value();
    }

    private static Content content(ConsumerRecord<byte[], byte[]> record, Part part) {
        Map<String, byte[]> headers = new HashMap<>();
        record.headers().forEach(header -> headers.put(header.key(), header.value()));
        return new Content(bytes(record, part), headers);
    }

    /** One that cannot read leaves things as they are, and {@code about} says why. */
    Column read(String topic, Part part, JsonNode wishes, List<ConsumerRecord<byte[], byte[]>> records) throws InterruptedException {
        RecordConverters converters = service().orElse(null);
        Choice choice = converters == null ? null : choice(converters, topic, part, wish(wishes, part)).orElse(null);
        if (choice == null) {
            return AS_THEY_ARE;
        }
        ObjectNode about = Json.object().put("name", choice.name()).put("origin", choice.origin());
        List<ConsumerRecord<byte[], byte[]>> filled = records.stream().filter(record -> bytes(record, part) != null).toList();
        try {
            List<Reading> found = filled.isEmpty() ? List.of() : converters.read(topic, part, choice, filled.stream().map(record -> content(record, part)).toList());
            List<Reading> all = new ArrayList<>();
            int next = 0;
            for (ConsumerRecord<byte[], byte[]> record : records) {
                all.add(bytes(record, part) == null ? null : found.get(next++));
            }
            return new Column(about, all);
        } catch (IllegalArgumentException unfit) {
            return new Column(about.put("problem", unfit.getMessage()), List.of());
        }
    }

    /**
     * The same for records that a client has read itself.
     *
     * @param asked records with {@code key}, {@code value} and {@code headers} in base64, each of them null or missing where it is not to be read
     */
    ObjectNode read(String topic, ObjectNode asked) throws IOException, InterruptedException {
        rights.checkTopic("READ", topic);
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        for (JsonNode one : asked.path("records")) {
            RecordHeaders headers = new RecordHeaders();
            for (Map.Entry<String, JsonNode> header : one.path("headers").properties()) {
                headers.add(header.getKey(), header.getValue().binaryValue());
            }
            records.add(new ConsumerRecord<>(topic, 0, records.size(), 0, TimestampType.CREATE_TIME, 0, 0, one.path("key").binaryValue(), one.path("value").binaryValue(),
                    headers, Optional.empty()));
        }
        ObjectNode answer = Json.object();
        ArrayNode found = answer.putArray("records");
        records.forEach(_ -> found.addObject());
        for (Part part : Part.values()) {
            Column column = read(topic, part, asked, records);
            for (int i = 0; i < records.size(); i++) {
                Reading reading = column.of(i);
                ObjectNode one = (ObjectNode) found.get(i);
                one.put(name(part), reading == null || reading.json() == null ? bytes(records.get(i), part) : reading.json());
                String problem = column.about() != null && column.about().has("problem") ? column.about().path("problem").asText() : reading == null ? "" : reading.problem();
                if (!problem.isEmpty()) {
                    one.put("problem", problem);
                }
            }
        }
        return answer;
    }

    private static String name(Part part) {
        return part.name().toLowerCase(Locale.ROOT);
    }

    private static JsonNode wish(JsonNode wishes, Part part) {
        return wishes.path(name(part));
    }

    /**
     * Bytes, and headers that belong to them.
     *
     * @param json of the form in which records are shown
     * @param known records of the topic, the newest first; the first of them has the schema
     */
    ObjectNode write(String topic, Part part, JsonNode wishes, String json, List<ConsumerRecord<byte[], byte[]>> known) throws InterruptedException {
        Writing written = writings(topic, part, wishes, List.of(json), known).getFirst();
        if (written.content() == null) {
            throw new HttpError(422, written.problem());
        }
        ObjectNode answer = Json.object().put("bytes", written.content().bytes());
        putHeaders(answer, written.content());
        return answer;
    }

    private List<Writing> writings(String topic, Part part, JsonNode wishes, List<String> json, List<ConsumerRecord<byte[], byte[]>> known) throws InterruptedException {
        rights.checkTopic("WRITE", topic);
        RecordConverters converters = service().orElseThrow(() -> new HttpError(503, "connectors are starting or stopping, and converters with them; try again in a moment"));
        Choice choice = choice(converters, topic, part, wish(wishes, part)).orElseThrow(() -> new HttpError(422, "there is no converter for " + topic + ": no connector of it has a "
                + name(part) + ".converter that a plugin brings, nor has the node"));
        Content like = known.stream().filter(record -> bytes(record, part) != null).findFirst().map(record -> content(record, part)).orElse(null);
        try {
            return converters.write(topic, part, choice, json.stream().map(one -> one.getBytes(StandardCharsets.UTF_8)).toList(), like);
        } catch (IllegalArgumentException refused) {
            throw new HttpError(422, refused.getMessage());
        }
    }

    private static void putHeaders(ObjectNode answer, Content written) {
        written.headers().forEach((name, value) -> answer.withArray("headers").addObject().put("name", name).put("value", value));
    }

    /**
     * The same for several records, up to the first that cannot be written, which has a {@code problem}.
     *
     * @param asked records with {@code key} and {@code value}, each of them null or missing where it is not to be written
     */
    ObjectNode write(String topic, ObjectNode asked, List<ConsumerRecord<byte[], byte[]>> known) throws InterruptedException {
        JsonNode records = asked.path("records");
        List<ObjectNode> answers = new ArrayList<>();
        records.forEach(_ -> answers.add(Json.object()));
        for (Part part : Part.values()) {
            List<Integer> given = IntStream.range(0, answers.size()).filter(record -> records.path(record).hasNonNull(name(part))).boxed().toList();
            if (given.isEmpty()) {
                continue;
            }
            List<Writing> written = writings(topic, part, asked, given.stream().map(record -> records.path(record).path(name(part)).asText()).toList(), known);
            for (int i = 0; i < written.size(); i++) {
                ObjectNode answer = answers.get(given.get(i));
                if (written.get(i).content() == null) {
                    answer.put("problem", written.get(i).problem());
                    answers.subList(given.get(i) + 1, answers.size()).clear();
                } else {
                    answer.put(name(part), written.get(i).content().bytes());
                    putHeaders(answer, written.get(i).content());
                }
            }
        }
        ObjectNode answer = Json.object();
        answer.putArray("records").addAll(answers);
        return answer;
    }
}
