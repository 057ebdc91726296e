package io.millrace.jdbc;

import static io.millrace.jdbc.SinkFixture.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Which table a topic with dots goes to. */
class TableNamesIT {

    private static final String TOPIC = "shop.public.orders";

    @RegisterExtension
    private final SinkFixture sink = new SinkFixture();

    @Test
    void theTableOfTheWholeNameComesFirst() throws SQLException {
        sink.execute("CREATE TABLE orders (id int)", "CREATE SCHEMA shop", "CREATE TABLE shop.\"public.orders\" (id int)");
        write();
        assertThat(sink.rows("SELECT id FROM shop.\"public.orders\"")).containsExactly("1");
    }

    @Test
    void aTableIsMadeInTheSchemaOfItsNameIfThatIsThere() throws SQLException {
        sink.execute("CREATE TABLE orders (id int)", "CREATE SCHEMA shop");
        write("auto.create", "true");
        assertThat(sink.rows("SELECT id FROM shop.\"public.orders\"")).containsExactly("1");
    }

    @Test
    void otherwiseTheCapturedTablesNameIsTaken() throws SQLException {
        write("auto.create", "true");
        write("auto.create", "true");
        assertThat(sink.rows("SELECT id FROM public.orders")).containsExactly("1", "1");
    }

    @Test
    void withoutAnySuchSchemaTheTopicIsTheTablesName() throws SQLException {
        sink.task("auto.create", "true").put(List.of(sink.record("com.example.orders", null, fields("id", 1))));
        assertThat(sink.rows("SELECT id FROM \"com.example.orders\"")).containsExactly("1");
    }

    @Test
    void aSchemaThatTheFormatNamesMustBeThere() {
        assertThatThrownBy(() -> write("table.name.format", "archive.${topic}", "auto.create", "true")).isInstanceOf(DataException.class)
                .hasMessageContaining("CREATE SCHEMA \"archive\"");
        assertThatThrownBy(() -> write("table.name.format", "archive.orders")).isInstanceOf(DataException.class)
                .hasMessageContaining("cannot find table \"archive\".\"orders\" for the topic shop.public.orders");
    }

    @Test
    void tasksMakeAndWidenATableTogether() throws Exception {
        int tasks = 4;
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < tasks; i++) {
                int number = i;
                JdbcSinkTask task = sink.task("auto.create", "true", "auto.evolve", "true");
                writers.add(threads.submit(() -> {
                    for (int column = 0; column < 5; column++) {
                        List<SinkRecord> batch = List.of(new SinkRecord("made", number, null, null, null, fields("id", number, "c" + column, column), column));
                        putUntilTaken(task, batch);
                    }
                }));
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
        assertThat(sink.rows("SELECT count(*), sum(c0), sum(c4) FROM made")).containsExactly("20|0|16");
    }

    /** As the runtime does: tasks that change one table may meet in a deadlock. */
    private static void putUntilTaken(JdbcSinkTask task, List<SinkRecord> batch) {
        while (true) {
            try {
                task.put(batch);
                return;
            } catch (RetriableException _) {
                Thread.onSpinWait();
            }
        }
    }

    private void write(String... options) {
        sink.task(options).put(List.of(sink.record(TOPIC, null, fields("id", 1))));
    }
}
