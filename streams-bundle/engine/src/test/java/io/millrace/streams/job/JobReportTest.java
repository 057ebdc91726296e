package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class JobReportTest {

    private static final ObjectMapper MAPPER = new ObjectMapper();

    /** Returns the merged report as a client would parse it. */
    private static JsonNode report(Map<Integer, JsonNode> reports) throws JsonProcessingException {
        return MAPPER.readTree(JobReport.merge(new TreeMap<>(reports)).toString());
    }

    @Test
    void countersAreSummedAndTheWorstStateWins() throws Exception {
        JsonNode running = MAPPER.readTree("""
            {"name": "words", "state": "RUNNING", "detail": "", "engine": "millrace", "tasks": 2, "records": 10, "lag": 1}\
            """);
        JsonNode failed = MAPPER.readTree("""
            {"name": "words", "state": "FAILED", "detail": "record lines-1@7 cannot be read", "engine": "millrace", "tasks": 1, "records": 5, "lag": 9}\
            """);
        JsonNode elsewhere = MAPPER.readTree("""
            {"name": "words", "state": "ELSEWHERE", "detail": "the job runs on other nodes"}\
            """);

        assertThat(report(Map.of(1, running, 2, failed, 3, elsewhere))).isEqualTo(MAPPER.readTree("""
            {"name": "words", "state": "FAILED", "detail": "record lines-1@7 cannot be read", "engine": "millrace", "tasks": 3, "records": 15, "lag": 10,
             "nodes": [{"id": 1, "state": "RUNNING", "tasks": 2}, {"id": 2, "state": "FAILED", "tasks": 1}, {"id": 3, "state": "ELSEWHERE", "tasks": 0}]}\
            """));
        assertThat(report(Map.of(1, elsewhere, 3, running)).path("state").asText())
                .isEqualTo("RUNNING");
        assertThat(report(Map.of(1, running))).isEqualTo(running);
    }
}
