package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Browser;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Works with topics and messages in the web console, on any kind of node. Kafka's own clients write the records and
 * check the results.
 *
 * @param url      the console's URL, without a trailing slash
 * @param client   settings of a Kafka client that may do everything
 * @param scenario the prefix of screenshot names
 */
record ConsoleTour(Browser browser, String url, Map<String, Object> client, Path downloads, String scenario) {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String ZURICH = "{\"city\": \"Z\\u00fcrich\", \"amount\": 10.50}";
    private static final byte[] BINARY_KEY = {(byte) 0xff, 0, 1};
    private static final List<Header> HEADERS =
            List.of(new RecordHeader("h", BINARY_KEY), new RecordHeader("h", null), new RecordHeader("h", new byte[0]));
    /** Larger than the part of a value that a list shows. */
    private static final String LARGE = "x".repeat(900_000) + "the end";
    /** Enough records that a search has to read backwards in several steps. */
    private static final int FILLERS = 1500;

    void run() throws Exception {
        browser.resize(1280, 800);
        try (Admin admin = Admin.create(client)) {
            admin.createTopics(List.of(new NewTopic("orders", 1, (short) 1)))
                    .all()
                    .get();
            produce();
            createAndSortTopics();
            search();
            openDownloadAndResend();
            export();
            addPartitions(admin);
            changeSettings(admin);
        }
    }

    /** The tour uses the records at offsets 0 to 3. Timestamps decrease with the offset. */
    private void produce() throws Exception {
        long now = System.currentTimeMillis();
        List<ProducerRecord<byte[], byte[]>> records = new ArrayList<>(List.of(
                new ProducerRecord<>("orders", 0, now, bytes("c1"), bytes(ZURICH)),
                new ProducerRecord<>("orders", 0, now - 1, BINARY_KEY, null, HEADERS),
                new ProducerRecord<>("orders", 0, now - 2, bytes("large"), bytes(LARGE)),
                new ProducerRecord<>("orders", 0, now - 3, bytes("c1"), BINARY_KEY)));
        IntStream.range(0, FILLERS)
                .forEach(i ->
                        records.add(new ProducerRecord<>("orders", 0, now - 4 - i, bytes("c1" + i), bytes("filler"))));
        try (KafkaProducer<byte[], byte[]> producer =
                new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (var sent : records.stream().map(producer::send).toList()) {
                sent.get();
            }
        }
    }

    private void createAndSortTopics() throws IOException {
        browser.click("Topics");
        browser.click("Create topic");
        browser.type("Name", "retries");
        browser.type("Partitions", "10");
        browser.click("Create");
        browser.awaitText("No messages.");
        browser.click("Topics");
        browser.awaitTexts("td.name", "orders", "retries");
        browser.click("Partitions");
        browser.click("Partitions");
        browser.awaitTexts("td.name", "retries", "orders");
        browser.inspect(scenario + "-topics");
        browser.load(browser.value("location.href").asText());
        browser.awaitTexts("td.name", "retries", "orders");
        browser.awaitTexts("th[aria-sort=descending]", "Partitions");
    }

    private void search() throws IOException {
        browser.click("orders");
        browser.awaitTexts("details:first-of-type .offset", Integer.toString(FILLERS + 3));
        browser.type("Contains", "zürich");
        browser.click("Search");
        browser.awaitTexts("summary .value", "{\"city\": \"Zürich\", \"amount\": 10.50}");
        browser.load(url + "/#/topics/orders/messages?key=c1");
        browser.awaitTexts("summary .offset", "3", "0");
        assertThat(browser.value("document.querySelector('[name=key]').value").asText())
                .isEqualTo("c1");
        browser.type("Contains", "amount");
        browser.click("Search");
        browser.awaitTexts("summary .offset", "0");
        assertThat(browser.value("location.href").asText())
                .isEqualTo(url + "/#/topics/orders/messages?key=c1&text=amount");
        browser.value("history.back()");
        browser.awaitTexts("summary .offset", "3", "0");
        browser.click("Offset");
        browser.awaitTexts("summary .offset", "0", "3");
        browser.value("document.querySelector('summary').click()");
        assertThat(browser.copy("Copy value")).isEqualTo(ZURICH);
        assertThat(browser.copy("Copy link")).isEqualTo(url + "/#/topics/orders/messages/0/0");
        browser.inspect(scenario + "-search");
        browser.resize(390, 800);
        browser.inspect(scenario + "-search-phone");
        assertThat(browser.value("document.documentElement.scrollWidth").asInt())
                .as("the width on a phone")
                .isLessThanOrEqualTo(390);
        browser.resize(1280, 800);
    }

    private void openDownloadAndResend() throws IOException {
        browser.load(url + "/#/topics/orders/messages/0/2");
        browser.await("document.querySelector('pre')?.textContent.endsWith('xthe end')");
        assertThat(browser.download("Download value", downloads, "orders-0-2.value"))
                .hasBinaryContent(bytes(LARGE));
        browser.click("Resend");
        browser.click("Resend");
        browser.awaitText("Sent to orders, partition 0, at offset " + (FILLERS + 4));
        assertThat(read("orders", 0, FILLERS + 4).value()).isEqualTo(bytes(LARGE));

        browser.value("location.hash = '#/topics/orders/messages/0/1'");
        browser.awaitText("null (tombstone)");
        browser.inspect(scenario + "-message");
        assertThat(browser.download("Download key", downloads, "orders-0-1.key"))
                .hasBinaryContent(BINARY_KEY);
        assertThat(JSON.readTree(browser.copy("Copy as JSON"))
                        .path("key_base64")
                        .binaryValue())
                .isEqualTo(BINARY_KEY);
        browser.click("Resend");
        browser.type("Topic", "retrys");
        browser.click("Resend");
        browser.awaitText("topic retrys does not exist");
        browser.type("Topic", "retries");
        browser.type("Partition", "7");
        browser.inspect(scenario + "-resend");
        browser.click("Resend");
        browser.awaitText("Sent to retries, partition 7, at offset 0");
        ConsumerRecord<byte[], byte[]> copy = read("retries", 7, 0);
        assertThat(copy.key()).isEqualTo(BINARY_KEY);
        assertThat(copy.value()).isNull();
        assertThat(copy.headers()).containsExactlyElementsOf(HEADERS);

        browser.value("location.hash = '#/topics/orders/messages/0/99999'");
        browser.awaitText("there is no record at offset 99999");
    }

    private void export() throws IOException {
        browser.value("location.hash = '#/topics/orders/messages?key=large'");
        browser.awaitTexts("summary .offset", Integer.toString(FILLERS + 4), "2");
        browser.click("Download");
        assertThat(lines(browser.download("Download", downloads, "orders.jsonl")))
                .map(line -> line.path("value").asText())
                .containsExactly(LARGE, LARGE);

        browser.value("location.hash = '#/topics/orders'");
        browser.await("document.querySelectorAll('details').length === 50");
        browser.click("Download");
        assertThat(lines(browser.download("Download", downloads, "orders.jsonl")))
                .hasSize(50);
        browser.await("document.querySelector('dialog') === null");
        browser.click("Download");
        browser.choose("Messages", "all");
        List<JsonNode> all = lines(browser.download("Download", downloads, "orders.jsonl"));
        assertThat(all)
                .map(line -> line.path("offset").asInt())
                .isEqualTo(IntStream.range(0, FILLERS + 5).boxed().toList());
        assertThat(all.getFirst().path("value").asText()).isEqualTo(ZURICH);
    }

    private void addPartitions(Admin admin) throws Exception {
        browser.value("location.hash = '#/topics/orders/partitions'");
        browser.click("Add partitions");
        browser.type("New total", "3");
        browser.inspect(scenario + "-partitions");
        browser.click("Add");
        browser.awaitTexts("tbody td:first-child", "0", "1", "2");
        assertThat(admin.describeTopics(List.of("orders"))
                        .allTopicNames()
                        .get()
                        .get("orders")
                        .partitions())
                .hasSize(3);
        browser.value("location.hash = '#/topics/orders/messages?partition=2'");
        browser.awaitText("No messages.");
    }

    private void changeSettings(Admin admin) throws Exception {
        browser.click("Settings");
        browser.awaitText("7 days");
        browser.awaitText("1 GiB");
        browser.awaitText("unlimited");
        browser.inspect(scenario + "-settings");
        browser.click("Change retention.ms");
        browser.type("Value", "36 hours");
        browser.click("Save");
        browser.awaitText("retention.ms saved");
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        // Kafka's brokers apply a change shortly after its controller has confirmed it.
        browser.await("fetch('console/data/topics/orders/config').then(answer => answer.text()).then(text =>"
                + " text.includes('129600000'))");
        assertThat(admin.describeConfigs(List.of(topic))
                        .all()
                        .get()
                        .get(topic)
                        .get("retention.ms")
                        .value())
                .isEqualTo("129600000");
        browser.load(url + "/#/topics/orders/settings?find=36+hours");
        browser.awaitTexts(".setting code", "retention.ms");
    }

    private ConsumerRecord<byte[], byte[]> read(String topic, int partition, long offset) {
        try (KafkaConsumer<byte[], byte[]> consumer =
                new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, partition)));
            consumer.seek(new TopicPartition(topic, partition), offset);
            return consumer.poll(Duration.ofSeconds(60)).iterator().next();
        }
    }

    private static List<JsonNode> lines(Path file) throws IOException {
        List<JsonNode> lines = new ArrayList<>();
        for (String line : Files.readAllLines(file)) {
            lines.add(JSON.readTree(line));
        }
        return lines;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
