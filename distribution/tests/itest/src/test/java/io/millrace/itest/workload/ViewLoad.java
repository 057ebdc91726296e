package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static io.millrace.itest.workload.SecuredCluster.sql;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.SecuredNode;
import io.millrace.postgres.EmbeddedPostgres;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The SQL source {@code shop}, with views and their sinks. PostgreSQL runs the same queries. */
final class ViewLoad extends DatabaseLoad {

    private static final Map<String, String> VIEWS = new TreeMap<>(Map.of(
            "revenue",
            "SELECT c.region AS bucket, count(*) AS n, sum(o.amount) AS total FROM shop.orders o JOIN shop.customers c ON c.id = o.customer GROUP BY 1",
            "tally",
            "SELECT id % 7 AS bucket, count(*) AS n, sum(id) AS total FROM shop.entries GROUP BY 1"));

    private final SecuredCluster cluster;

    ViewLoad(SecuredCluster cluster, EmbeddedPostgres postgres, long seed) throws Exception {
        super(postgres, "shop", seed);
        this.cluster = cluster;
        sql(cluster.first(), "CREATE SOURCE shop FROM '" + source.url() + "'");
        for (Map.Entry<String, String> view : VIEWS.entrySet()) {
            sql(cluster.first(), "CREATE MATERIALIZED VIEW " + view.getKey() + " AS " + view.getValue());
            sql(
                    cluster.first(),
                    "CREATE SINK %1$s_sink FROM %1$s INTO '%2$s' TABLE %1$s".formatted(view.getKey(), target.url()));
        }
    }

    @Override
    public long progress() {
        return number("SELECT sum(n) FROM tally");
    }

    @Override
    public String verify() throws Exception {
        for (Map.Entry<String, String> view : VIEWS.entrySet()) {
            List<String> expected = source.rows(view.getValue().replace("shop.", ""));
            String query = "SELECT bucket, n, total FROM " + view.getKey();
            eventually(() -> assertThat(target.rows(query))
                    .as("the sink of %s", view.getKey())
                    .isEqualTo(expected));
            for (SecuredNode node : cluster.nodes()) {
                eventually(() -> assertThat(sql(node, query))
                        .as("%s on %s", query, node.data())
                        .isEqualTo(expected));
            }
        }
        return progress() + " transactions; views and sinks equal PostgreSQL's results";
    }
}
