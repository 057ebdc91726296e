package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.postgres.EmbeddedPostgres;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Random;

/**
 * Changes a PostgreSQL database, from which a feature fills another. Customers and orders are overwritten again and
 * again. Entries are only added, so that no later change hides a lost one.
 */
abstract class DatabaseLoad implements Load {

    static final String TABLES = """
        CREATE TABLE customers (id int PRIMARY KEY, region text);
        CREATE TABLE orders (id int PRIMARY KEY, customer int, amount numeric(10, 2));
        CREATE TABLE entries (id int PRIMARY KEY)""";

    final CopiedDatabase source;
    final CopiedDatabase target;
    private final Connection connection;
    private final Random random;

    DatabaseLoad(EmbeddedPostgres postgres, String name, long seed) throws SQLException {
        source = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, "127.0.0.1:" + postgres.port(), name);
        target = CopiedDatabase.create(CopiedDatabase.POSTGRESQL, source.address(), name + "_target");
        source.run(
                TABLES,
                "INSERT INTO customers SELECT i, 'region ' || i % 3 FROM generate_series(0, 9) i",
                "INSERT INTO orders SELECT i, i % 10, i FROM generate_series(0, 99) i");
        connection = source.connect();
        random = new Random(seed);
    }

    @Override
    public final void step(int number) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute("""
                INSERT INTO entries VALUES (%1$d);
                DELETE FROM orders WHERE id = %2$d;
                INSERT INTO orders SELECT i, (i + %1$d) %% 11, %1$d * 0.25 FROM generate_series(%3$d, %3$d + 2) i
                  ON CONFLICT (id) DO UPDATE SET customer = excluded.customer, amount = excluded.amount;
                UPDATE customers SET region = 'region ' || %1$d %% 5 WHERE id = %2$d""".formatted(number, random.nextInt(100), random.nextInt(98)));
        }
    }

    @Override
    public long progress() {
        return number("SELECT count(*) FROM entries");
    }

    /** Returns the result of a query on the target, or 0 while its table does not exist. */
    final long number(String query) {
        return target.rows(query).stream()
                .filter(row -> row.matches("\\d+"))
                .mapToLong(Long::parseLong)
                .sum();
    }

    @Override
    public String verify() throws Exception {
        for (String table : List.of("entries", "customers", "orders")) {
            eventually(
                    () -> assertThat(target.rows("TABLE " + table)).as(table).isEqualTo(source.rows("TABLE " + table)));
        }
        return progress() + " transactions, and equal tables";
    }

    @Override
    public final void close() throws SQLException {
        connection.close();
    }
}
