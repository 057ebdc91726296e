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
    private static JsonNode report(Map<Integer, JsonNode> told) throws JsonProcessingException {
        return MAPPER.readTree(JobReport.of(new TreeMap<>(told)).toString());
    }

    @Test
    void figuresAreSumsAndTheStateIsTheOneToLookAt() throws Exception {
        JsonNode runs = MAPPER.readTree("""
                {"name": "words", "state": "RUNNING", "detail": "", "engine": "millrace", "tasks": 2, "records": 10, "lag": 1}""");
        JsonNode fails = MAPPER.readTree("""
                {"name": "words", "state": "FAILED", "detail": "record lines-1@7 cannot be read", "engine": "millrace", "tasks": 1, "records": 5, "lag": 9}""");
        JsonNode waits = MAPPER.readTree("""
                {"name": "words", "state": "ELSEWHERE", "detail": "the job runs on other nodes"}""");

        assertThat(report(Map.of(1, runs, 2, fails, 3, waits))).isEqualTo(MAPPER.readTree("""
                {"name": "words", "state": "FAILED", "detail": "record lines-1@7 cannot be read", "engine": "millrace", "tasks": 3, "records": 15, "lag": 10,
                 "nodes": [{"id": 1, "state": "RUNNING", "tasks": 2}, {"id": 2, "state": "FAILED", "tasks": 1}, {"id": 3, "state": "ELSEWHERE", "tasks": 0}]}"""));
        assertThat(report(Map.of(1, waits, 3, runs)).path("state").asText()).isEqualTo("RUNNING");
        assertThat(report(Map.of(1, runs))).isEqualTo(runs);
    }
}
