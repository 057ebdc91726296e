package io.millrace.benchmarks;

import io.millrace.itest.programs.Measured;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.streams.KafkaStreams;

/**
 * Runs a topology as a plain Kafka Streams application in its own process. The arguments are the application id, the
 * bootstrap servers, the state directory and the program.
 */
final class StreamsApplication {

    private StreamsApplication() {}

    static Process fork(Path home, Path directory, String id, String bootstrap, String program) throws Exception {
        Path classes = Path.of(StreamsApplication.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        String libraries = classes + ":" + home.resolve("system/45-kafka-streams") + "/*:"
                + System.getProperty("kafka.peer.libs") + "/*";
        return new ProcessBuilder(List.of(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx2g",
                        "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                        "--enable-native-access=ALL-UNNAMED",
                        "-cp",
                        libraries,
                        StreamsApplication.class.getName(),
                        id,
                        bootstrap,
                        directory.toString(),
                        program))
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve(id + ".out").toFile()))
                .start();
    }

    public static void main(String[] arguments) throws InterruptedException {
        Properties properties = new Properties();
        properties.put("application.id", arguments[0]);
        properties.put("bootstrap.servers", arguments[1]);
        properties.put("state.dir", arguments[2]);
        properties.put(Measured.PROGRAM, arguments[3]);
        properties.put("processing.guarantee", "exactly_once_v2");
        try (KafkaStreams streams = new KafkaStreams(new Measured().apply(properties), properties)) {
            streams.start();
            new CountDownLatch(1).await();
        }
    }
}
