package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The schema of a copy between PostgreSQL servers, judged by pg_dump. */
@Tag(Suite.FAULTS)
class CopyPostgresSchemaIT extends CopyFixture {

    private static final String SHOP = """
        CREATE TABLE customers (id serial PRIMARY KEY, mail text UNIQUE, version int DEFAULT 0);
        CREATE TABLE orders (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, customer int REFERENCES customers, note text);
        CREATE FUNCTION bump() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN NEW.version := NEW.version + 1; RETURN NEW; END';
        CREATE TRIGGER bump BEFORE INSERT OR UPDATE ON customers FOR EACH ROW EXECUTE FUNCTION bump();
        CREATE VIEW mails AS SELECT mail FROM customers;
        CREATE VIEW notes AS SELECT note FROM orders;
        COMMENT ON TABLE orders IS 'all orders';
        """;
    private static final String ROWS =
            "INSERT INTO customers (mail) VALUES ('a'); INSERT INTO orders (customer) VALUES (1)";
    private static final String VIEWS = "SELECT viewname FROM pg_views WHERE schemaname = 'public'";

    @BeforeAll
    void start() throws Exception {
        startNode(Map.of());
    }

    @BeforeEach
    void createDatabases() throws Exception {
        databases("postgresql", "postgresql");
    }

    @AfterEach
    void delete() throws Exception {
        deleteCopies();
    }

    @Test
    @Tag(Suite.E2E)
    void everyKindOfObjectArrivesAndFollows() throws Exception {
        load("postgres-schema.sql");
        assertThat(copy("create", source.name(), source.url(), target.url()).output())
                .contains("created copy")
                .doesNotContain("warning");
        assertReady();
        assertThat(target.rows("SELECT convalidated FROM pg_constraint WHERE contype = 'f' AND conparentid = 0"))
                .containsOnly("t");
        load("postgres-schema-changes.sql");
        assertReady();
        assertCompleteCutover();
        assertThat(target.rows("TABLE best")).containsExactly("10|5005", "11|7");
    }

    @Test
    @Tag(Suite.E2E)
    void aSnapshotThatRacesWithDdlIsRepeatedWithoutAFailure() throws Exception {
        source.run("CREATE TABLE raced (id int PRIMARY KEY); INSERT INTO raced VALUES (1)");
        // The sequence outlasts the rollback, so only the first attempt gets the error of a race.
        target.run("""
            CREATE SEQUENCE attempts;
            CREATE FUNCTION race() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
              IF nextval('public.attempts') = 1 THEN
                RAISE 'cache lookup failed for attribute 1 of relation 1' USING ERRCODE = 'XX000';
              END IF;
              RETURN NEW;
            END $$;
            CREATE TABLE raced (id int PRIMARY KEY);
            CREATE TRIGGER race BEFORE INSERT ON raced FOR EACH ROW EXECUTE FUNCTION race();
            ALTER TABLE raced ENABLE ALWAYS TRIGGER race
            """);
        create();
        awaitState("streaming");

        assertThat(run("verify").at("/tables/0/equal").asBoolean())
                .as("%s", status())
                .isTrue();
        assertThat(target.rows("SELECT last_value FROM attempts")).containsExactly("2");
        assertThat(node.output()).doesNotContain("will retry: cache lookup failed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "true"})
    void aPreparedTargetIsLoadedAsItIs(String replace) throws Exception {
        load("postgres-schema.sql");
        restoreInto(target);
        String query =
                "SELECT oid FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p', 'i')";
        List<String> before = target.rows(query);
        create("replace", replace);
        assertReady();
        source.run("UPDATE customers SET name = name || '!'");
        assertCompleteCutover();
        assertThat(target.rows(query)).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutTheReplicaRoleTriggersAndKeysWaitForTheCutover(boolean prepared) throws Exception {
        String user = ordinaryUser();
        source.run(
                "GRANT ALL ON SCHEMA public TO " + user,
                "SET ROLE " + user,
                SHOP,
                ROWS,
                "ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
                "REVOKE UPDATE ON orders FROM " + user);
        if (prepared) {
            restoreInto(target);
        }
        String url = target.url().replace("//postgres@", "//" + user + "@");
        assertThat(check("target", url)).contains("session_replication_role");
        create("target", url);
        assertThat(assertReady().get("at_cutover").toString()).contains("trigger bump", "orders_customer_fkey");
        source.run("UPDATE customers SET mail = 'b'", "UPDATE orders SET note = 'x'");
        assertCompleteCutover();
    }

    @Test
    void deletingACopyRestoresWhatItTurnedOffInAPreparedTarget() throws Exception {
        String user = ordinaryUser();
        source.run(
                "GRANT ALL ON SCHEMA public TO " + user,
                "SET ROLE " + user,
                SHOP,
                ROWS,
                "ALTER TABLE orders ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
                "REVOKE UPDATE ON orders FROM " + user);
        restoreInto(target);
        String prepared = ServerDumps.schema(target);
        create("target", target.url().replace("//postgres@", "//" + user + "@"));
        assertReady();
        assertThat(ServerDumps.schema(target)).isNotEqualTo(prepared);

        deleteCopies();
        assertThat(ServerDumps.schema(target)).isEqualTo(prepared);
    }

    @Test
    void swappedTablesKeepTheNamesOfTheirSequences() throws Exception {
        source.run(
                "CREATE TABLE a (id bigint GENERATED ALWAYS AS IDENTITY PRIMARY KEY); CREATE TABLE b (LIKE a INCLUDING ALL)");
        create();
        assertReady();
        source.run("ALTER TABLE a RENAME TO c; ALTER TABLE b RENAME TO a; ALTER TABLE c RENAME TO b");
        assertCompleteCutover();
    }

    @Test
    void aCheckMayReadAnotherTableAndALostTableIsAProblem() throws Exception {
        source.run("""
            CREATE TABLE limits (highest int PRIMARY KEY); INSERT INTO limits VALUES (5);
            CREATE FUNCTION fits(int) RETURNS bool LANGUAGE sql AS 'SELECT $1 <= highest FROM limits';
            CREATE TABLE a (id int PRIMARY KEY CHECK (fits(id))); INSERT INTO a VALUES (1)
            """);
        create();
        assertReady();
        target.run("DROP TABLE a");
        run("verify");
        awaitStatus("the target has lost its table public.a");
        run("repair");
        assertReady();
    }

    @Test
    void aRoutineNeverGetsTheRightsOfTheCopysUser() throws Exception {
        String user = ordinaryUser();
        source.run(SHOP, "CREATE FUNCTION who() RETURNS name SECURITY DEFINER LANGUAGE sql AS 'SELECT current_user'");
        create("target", target.url().replace("//postgres@", "//" + user + "@"));
        awaitState("streaming");
        JsonNode result = run("cutover");
        assertThat(result.get("cut_over").asBoolean()).as("%s", result).isTrue();
        assertThat(result.get("warnings").toString())
                .contains("public.who()", "SECURITY DEFINER", "owner of table public.orders");
        assertThat(target.rows("SELECT proname FROM pg_proc WHERE prosecdef")).isEmpty();
    }

    @Test
    void whatASelectionRenameOrMaskWouldChangeIsLeftOut() throws Exception {
        source.run(SHOP, ROWS, """
            CREATE VIEW versions AS SELECT version FROM customers; CREATE SEQUENCE free START 7; SELECT nextval('free');
            CREATE SCHEMA other; CREATE TABLE other.audit (id serial PRIMARY KEY);
            CREATE FUNCTION other.one() RETURNS int LANGUAGE sql AS 'SELECT 1'; CREATE FUNCTION other.unused() RETURNS int LANGUAGE sql AS 'SELECT 1';
            CREATE FUNCTION other.two() RETURNS int LANGUAGE sql AS 'SELECT other.one() + 1'; CREATE TABLE items (id int PRIMARY KEY DEFAULT other.two());
            CREATE FUNCTION record() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO other.audit DEFAULT VALUES; RETURN NEW; END';
            CREATE TRIGGER audited AFTER INSERT ON items FOR EACH ROW EXECUTE FUNCTION record()
            """);
        target.run("CREATE TABLE orders (own int PRIMARY KEY)");
        create("tables", "public.*", "rename", "orders=shop.sales", "mask.columns", "customers.mail=redact");
        awaitState("streaming");
        assertThat(run("verify").get("warnings").toString()).contains("view public.notes", "renamed");
        target.run("CREATE VIEW notes AS SELECT note FROM shop.sales");
        assertThat(assertReady().get("not_compared").toString())
                .contains(
                        "view public.mails",
                        "view public.notes",
                        "trigger audited",
                        "other.unused()",
                        "table public.orders:");
        assertThat(run("cutover").get("warnings")).isEmpty();
        assertThat(target.rows(VIEWS)).containsExactly("notes", "versions");
        assertThat(target.rows("INSERT INTO items DEFAULT VALUES RETURNING id, nextval('free')"))
                .containsExactly("2|8");
        assertThat(target.rows(
                        "INSERT INTO shop.sales DEFAULT VALUES RETURNING id, obj_description(tableoid, 'pg_class')"))
                .containsExactly("2|all orders");
    }

    @Test
    void withoutPgDumpTheTablesArriveAndTheRestIsNamed() throws Exception {
        source.run(
                SHOP,
                ROWS,
                "CREATE EXTENSION pg_trgm",
                "CREATE INDEX similar_mail ON customers USING gin (mail gin_trgm_ops)",
                "CREATE DOMAIN age AS int CHECK (VALUE > 0)",
                "ALTER TABLE customers ADD age age",
                "SELECT lo_create(0)");
        String url = source.url() + "?sslpassword=unused";
        String[] omissions = {"pg_dump", "view public.mails", "trigger bump", "function public.bump()", "large objects"
        };
        assertThat(check("source", url)).contains(omissions).doesNotContain("similar_mail", "public.age");
        create("source", url);
        awaitState("streaming");
        JsonNode result = run("cutover");
        assertThat(result.get("cut_over").asBoolean()).as("%s", result).isTrue();
        assertThat(result.get("warnings").toString()).contains(omissions).doesNotContain("similar_mail", "public.age");
    }

    @Test
    void repairRestoresCopiedObjectsAndKeepsTheUsersOwn() throws Exception {
        String extension =
                "CREATE EXTENSION pg_trgm; CREATE TABLE units (id int PRIMARY KEY); ALTER EXTENSION pg_trgm ADD TABLE units;"
                        + " UPDATE pg_extension SET extconfig = ARRAY['units'::regclass::oid], extcondition = '{WHERE id > 9}' WHERE extname = 'pg_trgm'";
        source.run(
                SHOP,
                ROWS,
                extension,
                "INSERT INTO units VALUES (1), (10)",
                "CREATE FUNCTION label(orders) RETURNS text IMMUTABLE LANGUAGE sql AS 'SELECT $1.note'",
                "CREATE INDEX ON orders (label(orders))");
        target.run(extension);
        create();
        assertReady();
        assertThat(target.rows("TABLE units")).containsExactly("10");
        target.run(
                "CREATE VIEW own AS SELECT id FROM orders",
                "DROP VIEW mails",
                "CREATE OR REPLACE VIEW notes AS SELECT ''::text AS note",
                "ALTER TABLE customers DROP mail, ALTER version TYPE bigint, DISABLE TRIGGER bump",
                "GRANT SELECT ON orders TO PUBLIC",
                "ALTER TABLE orders ALTER CONSTRAINT orders_customer_fkey DEFERRABLE",
                "SELECT setval('customers_id_seq', 99)",
                "UPDATE units SET id = 11");
        assertThat(run("verify").get("schema_differences").toString())
                .contains("rows of public.units", "value of sequence");
        JsonNode repaired = run("repair");
        assertThat(repaired.get("equal").asBoolean()).as("%s", repaired).isTrue();
        target.run("DROP VIEW own");
        assertCompleteCutover();
    }

    @Test
    void missingRolesGiveNobodyMoreRightsAndSequencesInUseWait() throws Exception {
        try (EmbeddedPostgres other = EmbeddedPostgres.start(directory.resolve("other"))) {
            target = CopiedDatabase.create("postgresql", "127.0.0.1:" + other.port(), "other");
            source.run(
                    SHOP,
                    "CREATE ROLE clerk",
                    "ALTER VIEW mails OWNER TO clerk",
                    "GRANT SELECT ON mails TO PUBLIC",
                    "CREATE SEQUENCE shared START 100");
            target.run("CREATE SEQUENCE shared", "SELECT setval('shared', 50)");
            assertThat(check("target", target.url())).contains("CREATE ROLE");
            create();
            awaitState("streaming");
            assertThat(run("verify").get("warnings").toString()).contains("owner of view public.mails");
            assertThat(target.rows("SELECT has_table_privilege('public', 'mails', 'SELECT'), nextval('shared')"))
                    .containsExactly("f|51");
            target.run("CREATE ROLE clerk");
            assertCompleteCutover();
            deleteCopies();
        }
    }

    @Test
    void aDefinitionThatCannotBeReplacedIsADifference() throws Exception {
        source.run(SHOP);
        create();
        assertReady();
        target.run("CREATE VIEW own AS TABLE mails");
        source.run("DROP VIEW mails; CREATE VIEW mails AS SELECT id FROM customers");
        assertThat(run("verify").get("schema_differences").toString()).contains("view public.mails", "depend on it");
        target.run("DROP VIEW own");
        assertReady();
    }

    private String ordinaryUser() {
        String user = "user_" + target.name();
        target.run(
                "CREATE ROLE " + user + " LOGIN",
                "GRANT CREATE ON DATABASE " + target.name() + " TO " + user,
                "GRANT ALL ON SCHEMA public TO " + user);
        return user;
    }

    private String check(String setting, String value) throws Exception {
        Map<String, String> config = new HashMap<>(Map.of("source", source.url(), "target", target.url()));
        config.put(setting, value);
        return node.send(
                        "POST",
                        "/copies",
                        JSON.writeValueAsString(Map.of("name", source.name(), "config", config, "check_only", true)))
                .get("warnings")
                .toString();
    }

    private JsonNode assertReady() throws Exception {
        awaitState("streaming");
        JsonNode result = run("verify");
        assertThat(result.get("ready_for_cutover").asBoolean())
                .as("%s%n%s", result, status())
                .isTrue();
        return result;
    }

    /** A restore changes how the server prints some expressions, so the expected dump is that of a restored database. */
    private void assertCompleteCutover() throws Exception {
        JsonNode result = run("cutover");
        assertThat(result.get("cut_over").asBoolean()).as("%s", result).isTrue();
        assertThat(result.get("warnings")).isEmpty();
        CopiedDatabase restored = database("postgresql");
        restoreInto(restored);
        assertThat(ServerDumps.schema(target)).isEqualTo(ServerDumps.schema(restored));
        assertThat(ServerDumps.rows(target)).isEqualTo(ServerDumps.rows(source));
    }

    private void restoreInto(CopiedDatabase database) throws Exception {
        ServerDumps.load(
                database, Files.writeString(directory.resolve(database.name() + ".sql"), ServerDumps.schema(source)));
    }

    private void load(String script) throws Exception {
        ServerDumps.load(
                source, Path.of(getClass().getResource("/copy/" + script).toURI()));
    }
}
