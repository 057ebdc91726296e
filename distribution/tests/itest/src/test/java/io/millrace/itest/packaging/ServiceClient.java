package io.millrace.itest.packaging;

import io.millrace.itest.support.CutProxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Stock Kafka, PostgreSQL and HTTP clients that verify the certificate's name, behind loopback forwarders that stand in
 * for Services. It runs in a network namespace of its own, and prints what it saw.
 */
record ServiceClient(String ca, String password) {

    /** Arguments: CA file, password of admin, new topic, addresses of Kafka, REST and SQL, then IP:PORT:IP:PORT each. */
    public static void main(String[] arguments) throws Exception {
        for (String forward : List.of(arguments).subList(6, arguments.length)) {
            String[] parts = forward.split(":", -1);
            CutProxy.at(parts[0], Integer.parseInt(parts[1]), parts[2], Integer.parseInt(parts[3]));
        }
        ServiceClient client = new ServiceClient(arguments[0], arguments[1]);
        client.useKafka(arguments[3], arguments[2]);
        client.useRest(arguments[4]);
        client.useSql(arguments[5], arguments[2]);
    }

    private void useKafka(String bootstrap, String topic) throws Exception {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers", bootstrap,
                "security.protocol", "SASL_SSL",
                "ssl.truststore.type", "PEM",
                "ssl.truststore.location", ca,
                "sasl.mechanism", "SCRAM-SHA-512",
                "group.id", topic,
                "auto.offset.reset", "earliest"));
        settings.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=admin password=\"" + password
                        + "\";");
        TreeSet<String> seen = new TreeSet<>();
        try (Admin admin = Admin.create(settings);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            // Each node leads a partition.
            admin.createTopics(List.of(new NewTopic(topic, Map.of(0, List.of(1), 1, List.of(2), 2, List.of(3)))))
                    .all()
                    .get();
            admin.describeCluster()
                    .nodes()
                    .get()
                    .forEach(node -> System.out.println("node " + node.host() + ":" + node.port()));
            for (int partition = 0; partition < 3; partition++) {
                producer.send(new ProducerRecord<>(topic, partition, null, "r" + partition))
                        .get();
            }
            consumer.subscribe(List.of(topic));
            while (seen.size() < 3) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> seen.add(record.value()));
            }
        }
        System.out.println("consumed " + seen);
    }

    private void useRest(String address) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("https://" + address + "/status"));
        try (HttpClient http = HttpClient.newBuilder()
                .sslContext(ContainersIT.trusting(Path.of(ca)))
                .build()) {
            int anonymous = http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
            request.header(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(("admin:" + password).getBytes(StandardCharsets.UTF_8)));
            int admin = http.send(request.build(), HttpResponse.BodyHandlers.discarding())
                    .statusCode();
            System.out.println("REST anonymous " + anonymous + ", admin " + admin);
        }
    }

    private void useSql(String address, String topic) throws SQLException {
        String url = "jdbc:postgresql://" + address + "/millrace?sslrootcert=" + ca + "&sslmode=";
        try (Connection sql = DriverManager.getConnection(url + "verify-full", "admin", password);
                ResultSet rows = sql.createStatement().executeQuery("SELECT count(*) FROM " + topic)) {
            rows.next();
            System.out.println("SQL rows " + rows.getInt(1));
        }
        System.out.println("SQL wrong password " + refusal(url + "verify-full", "wrong"));
        System.out.println("SQL without TLS " + refusal(url + "disable", password));
    }

    private static String refusal(String url, String password) {
        try (Connection _ = DriverManager.getConnection(url, "admin", password)) {
            return "accepted";
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }
}
