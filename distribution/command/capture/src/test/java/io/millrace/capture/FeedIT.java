package io.millrace.capture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.postgres.EmbeddedPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FeedIT {

    @TempDir
    private static Path folder;
    private static EmbeddedPostgres postgres;
    private static Connection connection;

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    private final BlockingQueue<String> remarks = new LinkedBlockingQueue<>();

    @BeforeAll
    static void start() throws Exception {
        postgres = EmbeddedPostgres.start(folder.resolve("postgres"));
        Properties login = new Properties();
        login.setProperty("user", "postgres");
        connection = new org.postgresql.Driver().connect(postgres.url(), login);
        run("CREATE TABLE orders (id int PRIMARY KEY, amount numeric, note text)", "ALTER TABLE orders REPLICA IDENTITY FULL", "CREATE TABLE keyless (id int)", "CREATE TABLE notes (id int PRIMARY KEY, text text)");
    }

    @AfterAll
    static void stop() throws SQLException {
        connection.close();
        postgres.stop();
    }

    @Test
    void changesAreLinesAndNothingStaysOnTheServer() throws Exception {
        try (Feed feed = feed(Map.of())) {
            Thread.ofPlatform().start(feed);
            assertThat(next(remarks)).contains("public.keyless", "REPLICA IDENTITY");
            assertThat(next(remarks)).contains("Ctrl-C");
            run("INSERT INTO orders VALUES (1, 9.50, 'by hand')", "UPDATE orders SET amount = 10 WHERE id = 1", "DELETE FROM orders");
            assertThat(next(lines)).endsWith("public.orders  insert  id=1  amount=9.50  note='by hand'");
            assertThat(next(lines)).endsWith("public.orders  update  id=1  amount=9.50 -> 10");
            assertThat(next(lines)).endsWith("public.orders  delete  id=1  amount=10  note='by hand'");
            run("INSERT INTO notes VALUES (1, 'short')", "DELETE FROM notes");
            assertThat(next(lines)).endsWith("public.notes  insert  id=1  text=short");
            assertThat(next(lines)).endsWith("public.notes  delete  id=1");
        }
        try (Statement statement = connection.createStatement();
                ResultSet left = statement.executeQuery("SELECT slot_name::text FROM pg_replication_slots UNION ALL SELECT pubname FROM pg_publication")) {
            assertThat(left.next()).isFalse();
        }
    }

    @Test
    void whatTheServerLacksIsSaidBeforeAnythingIsMadeThere() {
        assertThatThrownBy(() -> feed(Map.of("tables", "public.keyless"))).isInstanceOf(IllegalArgumentException.class).hasMessageContaining("REPLICA IDENTITY FULL");
    }

    private Feed feed(Map<String, String> more) {
        Map<String, String> settings = new java.util.HashMap<>(more);
        settings.put("database.url", postgres.url().replace("//", "//postgres@"));
        return Feed.of(settings, lines::add, remarks::add);
    }

    private static String next(BlockingQueue<String> queue) throws InterruptedException {
        return queue.poll(30, TimeUnit.SECONDS);
    }

    private static void run(String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }
}
