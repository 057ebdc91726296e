package io.millrace.itest.connect;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.ConnectWorker;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What connectors rely on when they fail or have nothing to do: the same plugin on Millrace and on a stock worker. */
@Tag(Suite.COMPAT)
class ConnectContractIT {

    private static final String[] VALUES = Stream.iterate(0, i -> i < 10, i -> i + 1).map(i -> "value " + i).toArray(String[]::new);

    @TempDir
    private Path folder;

    private interface Rest {

        JsonNode send(String method, String path, String body) throws Exception;
    }

    @Test
    void connectorsLoseNothingAndAreCalledAsOnKafkaConnect() throws Exception {
        Path data = folder.resolve("data");
        DiaryConnectors diaries = new DiaryConnectors(folder);
        try (Millrace millrace = Millrace.start(data, "--set", "connect.restart.attempts=0")) {
            diaries.install(data, "diary");
            make(millrace::send, diaries, "matching", "BufferingSink", "\"topics.regex\": \"later-.*\"");
            millrace.await("the sink", DiaryConnectors.LIMIT, () -> state(millrace::send, "matching").equals("RUNNING"));
            write(millrace, "later-1", "from a topic that was not there");
            contract(millrace, diaries, millrace::send);
            awaitDiary(millrace, diaries, "matching", "from a topic that was not there");

            assertThat(millrace.get("/status").path("health").toString()).contains("the database is away");
            write(millrace, "begun", VALUES);
            make(millrace::send, diaries, "begun", "BufferingSink", "\"topics\": \"begun\", \"begins.at\": \"5\", \"begins.in\": \"start\"");
            awaitDiary(millrace, diaries, "begun", "value 5", "value 6", "value 7", "value 8", "value 9");
        }
    }

    @Test
    void aStockWorkerDoesTheSame() throws Exception {
        DiaryConnectors diaries = new DiaryConnectors(folder);
        ObjectMapper json = new ObjectMapper();
        try (Millrace millrace = Millrace.start(folder.resolve("data"));
                ConnectWorker worker = ConnectWorker.start(folder, millrace.bootstrap(), diaries.jar("diary"), false, "offset.flush.interval.ms=1000")) {
            contract(millrace, diaries, (method, path, body) -> json.readTree(worker.send(method, path, body).body()));
        }
    }

    private static void contract(Millrace millrace, DiaryConnectors diaries, Rest rest) throws Exception {
        aSinkThatGivesUpWhatItCannotFlushIsGivenItAgain(millrace, diaries, rest);
        aSinkThatKeepsOffsetsItselfIsGivenNothingBeforeThem(millrace, diaries, rest);
        whatWasPutBeforeAFailureIsFlushed(millrace, diaries, rest);
        aSourceWithoutNewsIsCalledAndMayWait(millrace, diaries, rest);
    }

    private static void aSinkThatGivesUpWhatItCannotFlushIsGivenItAgain(Millrace millrace, DiaryConnectors diaries, Rest rest) throws Exception {
        Files.createFile(diaries.wish("kept", "buffer", "cannot-flush"));
        write(millrace, "kept", VALUES);
        make(rest, diaries, "kept", "BufferingSink", "\"topics\": \"kept\"");
        millrace.await("two flushes in vain", DiaryConnectors.LIMIT, () -> diaries.diary("kept").size() >= 2);
        assertThat(rest.send("GET", "/connectors/kept/status", "").at("/tasks/0/state").asText()).isEqualTo("RUNNING");
        Files.delete(diaries.wish("kept", "buffer", "cannot-flush"));
        awaitDiary(millrace, diaries, "kept", VALUES);
    }

    private static void aSinkThatKeepsOffsetsItselfIsGivenNothingBeforeThem(Millrace millrace, DiaryConnectors diaries, Rest rest) throws Exception {
        write(millrace, "sought", VALUES);
        make(rest, diaries, "sought", "BufferingSink", "\"topics\": \"sought\", \"begins.at\": \"7\"");
        awaitDiary(millrace, diaries, "sought", "value 7", "value 8", "value 9");
    }

    private static void whatWasPutBeforeAFailureIsFlushed(Millrace millrace, DiaryConnectors diaries, Rest rest) throws Exception {
        write(millrace, "spoilt", "good 1", "good 2", "bad", "good 3");
        make(rest, diaries, "spoilt", "BufferingSink", "\"topics\": \"spoilt\", \"consumer.override.max.poll.records\": \"2\"");
        millrace.await("the failure", DiaryConnectors.LIMIT, () -> state(rest, "spoilt").equals("FAILED"));
        awaitDiary(millrace, diaries, "spoilt", "good 1", "good 2");
        rest.send("POST", "/connectors/spoilt/tasks/0/restart", "");
        millrace.await("the next failure", DiaryConnectors.LIMIT, () -> state(rest, "spoilt").equals("FAILED"));
        awaitDiary(millrace, diaries, "spoilt", "good 1", "good 2");
    }

    private static void aSourceWithoutNewsIsCalledAndMayWait(Millrace millrace, DiaryConnectors diaries, Rest rest) throws Exception {
        make(rest, diaries, "quiet", "QuietSource", "\"tasks.max\": \"1\"");
        millrace.await("commits without records", DiaryConnectors.LIMIT, () -> count(diaries, "task commits") >= 3);
        Files.createFile(diaries.wish("quiet", "task", "away"));
        millrace.await("polls in vain", DiaryConnectors.LIMIT, () -> count(diaries, "task polls in vain") >= 4);
        assertThat(state(rest, "quiet")).isEqualTo("RUNNING");
        assertThat(count(diaries, "task starts")).isEqualTo(1);
    }

    private static long count(DiaryConnectors diaries, String line) {
        return diaries.diary("quiet").stream().filter(line::equals).count();
    }

    private static void make(Rest rest, DiaryConnectors diaries, String name, String type, String settings) throws Exception {
        rest.send("PUT", "/connectors/" + name + "/config", diaries.config(name, type, settings));
    }

    private static String state(Rest rest, String name) {
        try {
            return rest.send("GET", "/connectors/" + name + "/status", "").at("/tasks/0/state").asText();
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    /** Waits until as many values are written, and wants them to be those, each once and in order. */
    private static void awaitDiary(Millrace millrace, DiaryConnectors diaries, String name, String... values) {
        millrace.await(values.length + " values in the diary of " + name, DiaryConnectors.LIMIT, () -> written(diaries, name).size() >= values.length);
        assertThat(written(diaries, name)).containsExactly(values);
    }

    private static List<String> written(DiaryConnectors diaries, String name) {
        return diaries.diary(name).stream().filter(line -> !line.contains("gives up")).map(line -> line.substring("buffer ".length())).toList();
    }

    private static void write(Millrace millrace, String topic, String... values) {
        try (KafkaProducer<String, String> producer = new KafkaProducer<>(ClientSettings.of(millrace.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (String value : values) {
                producer.send(new ProducerRecord<>(topic, 0, null, value));
            }
        }
    }
}
