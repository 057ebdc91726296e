package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.config.ConfigValue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Validation reports each mistake before anything starts, on the setting concerned and with the fix. */
class SourceValidationIT {

    @RegisterExtension
    private final SinkFixture database = new SinkFixture();

    @BeforeEach
    void tables() throws SQLException {
        database.execute(
                "CREATE TABLE orders (id int PRIMARY KEY, note text NOT NULL, changed timestamp, at timestamptz NOT"
                        + " NULL)",
                "CREATE TABLE codes (code uuid PRIMARY KEY)",
                "CREATE TABLE pairs (a int, b int, PRIMARY KEY (a, b))",
                "CREATE TABLE quick (id int GENERATED ALWAYS AS IDENTITY (CACHE 20) PRIMARY KEY)",
                "CREATE SEQUENCE blocks CACHE 50",
                "CREATE TABLE slow (id int PRIMARY KEY DEFAULT nextval('blocks'))");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        mode=newest | mode | bulk, incrementing, timestamp or timestamp+incrementing
        incrementing.column.name=nr | incrementing.column.name | table public.orders has no column nr ~ it has id, note, changed, at
        incrementing.column.name=note | incrementing.column.name | column note of table public.orders is of type text ~ numeric
        mode=timestamp | timestamp.column.name | needs the column with the time
        mode=timestamp, timestamp.column.name=id | timestamp.column.name | column id of table public.orders is of type int4 ~ date or timestamp
        mode=timestamp, timestamp.column.name=changed | mode | column changed of table public.orders may be NULL ~ SET NOT NULL
        table.whitelist=ordrs | table.whitelist | cannot find table ordrs ~ available tables: public.codes, public.orders, public.pairs, public.quick, public.slow; ~ correct the name
        table.whitelist=codes | incrementing.column.name | column code of table public.codes is of type uuid
        table.whitelist=pairs | incrementing.column.name | table public.pairs has no single-column primary key
        table.whitelist=quick | mode | caches 20 values of sequence quick_id_seq ~ ALTER SEQUENCE quick_id_seq CACHE 1
        table.whitelist=slow | mode | caches 50 values of sequence blocks ~ ALTER SEQUENCE blocks CACHE 1
        table.include.list=pub( | table.include.list | invalid regular expression
        table.whitelist=, query=SELEC 1, incrementing.column.name=id | query | syntax error
        table.whitelist=, query=SELECT 1 id | incrementing.column.name | with a query needs the name of the incrementing column
        query=SELECT 1 id, incrementing.column.name=id | table.whitelist | remove table.whitelist or query
        connection.user=nobody | connection.url | as nobody ~ role "nobody" does not exist; correct connection.user
        connection.url=jdbc:nosuch://user:secret@127.0.0.1/db | connection.url | no JDBC driver found for jdbc:nosuch://127.0.0.1/db ~ plugin install
        connection.url=jdbc:postgresql//host | connection.url | jdbc:postgresql://host:port/database
        db.timezone=Berlin | db.timezone | Europe/Berlin
        """)
    void aMistakeIsReportedWithItsFix(String settings, String setting, String messages) {
        Map<String, List<String>> errors = errors(settings.split(", (?=[a-z.]+=)"));
        assertThat(errors).containsOnlyKeys(setting);
        assertThat(errors.get(setting))
                .singleElement()
                .asString()
                .contains(messages.split(" ~ "))
                .doesNotContain("secret", "\n");
    }

    @Test
    void aConfigurationThatWorksHasNoErrors() {
        assertThat(errors()).isEmpty();
        assertThat(errors("mode=timestamp+incrementing", "timestamp.column.name=changed,at"))
                .isEmpty();
        assertThat(errors(
                        "table.whitelist=",
                        "query=SELECT id, note FROM orders WHERE note <> '';",
                        "incrementing.column.name=ID"))
                .isEmpty();
        // A pattern may also match unsuitable tables.
        assertThat(errors("table.whitelist=")).isEmpty();
    }

    private Map<String, List<String>> errors(String... changes) {
        Map<String, String> settings = database.properties(
                "name", "source", "mode", "incrementing", "topic.prefix", "db-", "table.whitelist", "orders");
        for (String change : changes) {
            settings.put(
                    change.substring(0, change.indexOf('=')).strip(),
                    change.substring(change.indexOf('=') + 1).strip());
        }
        Map<String, List<String>> errors = new TreeMap<>();
        for (ConfigValue value : new JdbcSourceConnector().validate(settings).configValues()) {
            if (!value.errorMessages().isEmpty()) {
                errors.put(value.name(), value.errorMessages());
            }
            assertThat(String.valueOf(value.value())).doesNotContain("secret");
        }
        return errors;
    }
}
