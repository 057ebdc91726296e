package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Suite;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Equal definitions that mean something else on the target's server. */
@Tag(Suite.COMPAT)
class CopyServersIT extends CopyFixture {

    @BeforeAll
    void start() throws Exception {
        startNode(Map.of());
    }

    @AfterEach
    void delete() throws Exception {
        deleteCopies();
    }

    @Test
    void aFunctionThatTheTargetLacksIsAWarningUntilItExists() throws Exception {
        databases("mariadb", "mysql");
        source.run(
                "CREATE TABLE t (id int PRIMARY KEY, v varchar(9))",
                "CREATE TRIGGER fill BEFORE INSERT ON t FOR EACH ROW SET NEW.v = upper(nvl(NEW.v, 'chr(1)'))");
        assertThat(warnings()).contains("function nvl", "trigger fill").doesNotContain("upper", "chr");

        target.run("CREATE FUNCTION nvl(a text, b text) RETURNS text DETERMINISTIC RETURN coalesce(a, b)");
        assertThat(run("verify").get("warnings")).isEmpty();
    }

    @Test
    void whatDependsOnTheSourcesTimeZoneIsAWarning() throws Exception {
        databases("mysql", "mysql");
        source.run("SET GLOBAL time_zone = '+09:00'", """
            CREATE TABLE t (id int PRIMARY KEY, at timestamp NULL, indexed date AS (date(at)), computed date AS (date(at)),
              live bool AS (at IS NULL) STORED, KEY (indexed), KEY newest (at DESC), CONSTRAINT daytime CHECK (hour(at) > 7))
            """);
        try {
            assertThat(warnings())
                    .contains("t.indexed", "daytime")
                    .doesNotContain("t.computed", "t.live", "newest", "setting");
            assertThat(copy("create", "other", source.url(), database("mariadb").url(), "--check")
                            .output())
                    .contains("setting time_zone", "+09:00");
        } finally {
            source.run("SET GLOBAL time_zone = 'SYSTEM'");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"mysql", "mariadb", "postgresql"})
    void aTimestampDefaultKeepsItsInstant(String to) throws Exception {
        databases("mysql", to);
        source.run(
                "SET time_zone = '+09:00'",
                "CREATE TABLE t (id int PRIMARY KEY, at timestamp DEFAULT '2020-01-01 00:00:00')");
        assertThat(warnings()).isEqualTo("[]");

        target.run("INSERT INTO t (id) VALUES (1)");
        assertThat(target.rows("SELECT id FROM t WHERE at = '2019-12-31 15:00:00'"))
                .containsExactly("1");
    }

    @Test
    void rulesThatOnlyPostgresHasAreWarnings() throws Exception {
        databases("postgresql", "mariadb");
        source.run("""
            CREATE DOMAIN positive AS int CHECK (VALUE > 0); CREATE TYPE mood AS ENUM ('calm');
            CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY (INCREMENT 10) PRIMARY KEY, p positive, m mood DEFAULT 'calm',
              u int UNIQUE NULLS NOT DISTINCT, parent int REFERENCES t DEFERRABLE)
            """);

        assertThat(warnings())
                .contains("domain positive", "increment", "t_u_key", "t_parent_fkey")
                .doesNotContain("calm");
    }

    @Test
    void settingsOfRolesAndPrivilegesOnBuiltInObjectsAreWarnings() throws Exception {
        try (EmbeddedPostgres other = EmbeddedPostgres.start(directory.resolve("other"))) {
            source = database("postgresql");
            target = CopiedDatabase.create("postgresql", "127.0.0.1:" + other.port(), "other");
            String changes = "ALTER ROLE web SET search_path = app; REVOKE ALL ON FUNCTION pg_sleep FROM PUBLIC";
            source.run("CREATE TABLE t (id int PRIMARY KEY)", "CREATE ROLE web", changes);
            target.run("CREATE ROLE web");
            assertThat(warnings()).contains("search_path of role web", "REVOKE EXECUTE ON FUNCTION pg_sleep");

            target.run(changes);
            assertThat(run("cutover").get("warnings")).isEmpty();
            deleteCopies();
        }
    }

    @Test
    void theSuperuserNeedNotOwnThePublicSchemaOfTheTarget() throws Exception {
        databases("postgresql", "postgresql");
        source.run(
                "ALTER SCHEMA public OWNER TO postgres",
                "GRANT ALL ON SCHEMA public TO PUBLIC",
                "CREATE ROLE app LOGIN",
                "ALTER DATABASE " + target.name() + " OWNER TO app",
                "SET ROLE app",
                "CREATE TABLE t (id int PRIMARY KEY)");

        assertThat(warnings("target", target.url().replace("//postgres@", "//app@")))
                .isEqualTo("[]");
    }

    private String warnings(String... settings) throws Exception {
        create(settings);
        awaitState("streaming");
        JsonNode result = run("verify");
        assertThat(result.get("equal").asBoolean()).as("%s", result).isTrue();
        return result.get("warnings").toString();
    }
}
