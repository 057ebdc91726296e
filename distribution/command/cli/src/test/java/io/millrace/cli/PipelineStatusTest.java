package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.status.PipelineSummary;
import io.millrace.cli.status.StatusSummary;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PipelineStatusTest {

    @Test
    void namesTheFirstStuckStepOnceAndUnderTheUsersName() throws IOException {
        Map<?, ?> status = (Map<?, ?>) Json.read("""
            {"state": "FAILED", "health": [
              {"kind": "task", "name": "sql-shop-1f-0", "state": "FAILED", "detail": "a stack trace"},
              {"kind": "source", "name": "shop", "state": "DEGRADED", "detail": "no connection; start it"},
              {"kind": "materialized view", "name": "revenue", "state": "DEGRADED", "detail": "it waits"},
              {"kind": "job", "name": "sql-other-2a", "state": "DEGRADED", "detail": "its disk is slow"}],
             "pipeline": {"incomplete": ["node 2 did not respond"], "objects": [
              {"kind": "connector", "name": "sql-shop-1f", "part_of": {"kind": "source", "name": "shop"}},
              {"kind": "source", "name": "shop", "state": "FAILED", "freshness_seconds": 41.2, "first_stuck": true,
               "parts": [{"kind": "connector", "name": "sql-shop-1f"}],
               "problem": {"stuck": true, "cause": "no connection", "fix": "start it"}},
              {"kind": "view", "name": "other", "state": "RUNNING", "freshness_seconds": 0, "lag": 1200, "rate": 0.5,
               "parts": [{"kind": "job", "name": "sql-other-2a"}]},
              {"kind": "view", "name": "revenue", "state": "WAITING", "freshness_seconds": 41.2, "lag": 0, "rate": 0,
               "freshness_at_least": true, "waiting_for": {"kind": "source", "name": "shop"}}]}}
            """);
        assertThat(StatusSummary.of(status, null))
                .startsWith(
                        "state: FAILED",
                        "  STUCK source shop: no connection",
                        "    fix: start it",
                        "  the list of objects may be incomplete: node 2 did not respond",
                        "  DEGRADED view other: its disk is slow",
                        "")
                .containsSequence(
                        "KIND    NAME     STATE    BEHIND  LAG    RECORDS/S",
                        "source  shop     STUCK    41 s    -      -          <- first stuck step",
                        "view    other    RUNNING  0 s     1,200  0.5",
                        "view    revenue  WAITING  >=41 s  0      0          waits for source shop")
                .noneMatch(line -> line.contains("sql-"));
        assertThat(new PipelineSummary(status.get("pipeline")).tableWithParts())
                .anyMatch(line -> line.matches("connector +sql-shop-1f .* part of source shop"));
    }
}
