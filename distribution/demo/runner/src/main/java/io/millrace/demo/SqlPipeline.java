package io.millrace.demo;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/** The demo's pipeline as three SQL statements. */
record SqlPipeline(ShopDatabase database, int windowSeconds, int partitions) {

    /** The start of the name of the source's connector, from which the names of its slot and publication derive. */
    static final String CAPTURE = "sql-demo";

    static final String DROP = "DROP SOURCE IF EXISTS demo CASCADE";

    private static final String STATEMENTS = """
        CREATE SOURCE demo FROM '%1$s' WITH (tables = 'orders, customers');
        CREATE MATERIALIZED VIEW order_stats%3$s AS
          SELECT c.id AS customer_id, c.name AS customer_name, o.window_start, o.window_end,
                 count(*) AS orders, sum(o.amount_cents) AS amount_cents
          FROM tumble(demo.orders, placed_at, INTERVAL '%2$d seconds') o
          JOIN demo.customers c ON c.id = o.customer_id GROUP BY 1, 2, 3, 4;
        CREATE SINK demo_report FROM order_stats INTO '%1$s' TABLE order_stats;
        """;

    /** Returns the statements as they run, but without the password. */
    String text() {
        return statements(database.address(false));
    }

    private String statements(String url) {
        return STATEMENTS.formatted(
                url.replace("'", "''"), windowSeconds, partitions > 1 ? " WITH (partitions = " + partitions + ")" : "");
    }

    /** Resumes the pipeline of the last run, or creates it if it is incomplete or followed other tables. */
    void start(PlatformRest rest) throws IOException, InterruptedException, SQLException {
        List<JsonNode> sources = named(rest.sql("SHOW SOURCES"), "demo");
        List<JsonNode> sinks = named(rest.sql("SHOW SINKS"), "demo_report");
        boolean complete = !sources.isEmpty()
                && !sinks.isEmpty()
                && !List.of("CREATING", "DROPPING")
                        .contains(sinks.getFirst().get(1).asText());
        if (complete && database.hasSlotOf(sources.getFirst().get(3).asText())) {
            // The server's port or password may have changed.
            rest.patchConnector(sources.getFirst().get(3).asText(), Map.of("database.url", database.address(true)));
            rest.patchConnector(
                    sinks.getFirst().get(2).asText(),
                    database.password().isEmpty()
                            ? Map.of("connection.url", database.url())
                            : Map.of("connection.url", database.url(), "connection.password", database.password()));
        } else {
            rest.sql(DROP);
            database.clearStats();
            rest.sql(statements(database.address(true)));
        }
    }

    private static List<JsonNode> named(List<JsonNode> rows, String name) {
        return rows.stream().filter(row -> row.get(0).asText().equals(name)).toList();
    }
}
