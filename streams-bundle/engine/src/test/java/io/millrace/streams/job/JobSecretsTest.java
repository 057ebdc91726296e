package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.streams.flow.MainSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JobSecretsTest {

    private static JobSecrets secrets(Map<String, String> settings, String... args) {
        return new JobSecrets(
                new JobSpec("job", "app", settings, Optional.of(new MainSpec("app", "", List.of(args), settings))));
    }

    @Test
    void settingsAndSystemPropertiesShowNoPasswords() {
        JobSpec shown = secrets(Map.of(
                        "db.password", "x",
                        "basic.auth.user.info", "ann:x",
                        "db.url", "jdbc:postgresql://db/shop?user=ann&password=s3cret",
                        "input", "orders"))
                .redacted();

        assertThat(shown.config())
                .isEqualTo(shown.main().orElseThrow().systemProperties())
                .isEqualTo(Map.of(
                        "db.password", "[hidden]",
                        "basic.auth.user.info", "[hidden]",
                        "db.url", "jdbc:postgresql://db/shop?user=ann&password=[hidden]",
                        "input", "orders"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        --password s3cret orders           | --password [hidden] orders
        --api-key c2VjcmV0== orders        | --api-key [hidden] orders
        --spring.datasource.password=a=b   | --spring.datasource.password=[hidden]
        token=abc --topic=orders           | token=[hidden] --topic=orders
        postgres://ann:s3cret@db/shop?a=b  | postgres://ann:[hidden]@db/shop?a=b
        --url=https://ann:s3cret@registry  | --url=https://ann:[hidden]@registry
        password orders                    | password orders
        """)
    void argumentsShowNoPasswords(String given, String expected) {
        JobSpec shown = secrets(Map.of(), given.split(" ")).redacted();

        assertThat(shown.main().orElseThrow().args()).containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        SPRING_DATASOURCE_PASSWORD | s3cret-1                       | [hidden]
        AUTHORIZATION              | Bearer abc.def                 | [hidden]
        DB_PASS                    | s3cret-1                       | [hidden]
        STRIPE_KEY                 | s3cret-1                       | [hidden]
        SECRET_KEY_BASE            | s3cret-1                       | [hidden]
        BASIC_AUTH_USER_INFO       | s3cret-1                       | [hidden]
        KAFKA_SASL_JAAS_CONFIG     | s3cret-1                       | [hidden]
        SPRING_APPLICATION_JSON    | {"db": {"password":"s3cret-1"}} | [hidden]
        DATABASE_URL               | postgres://ann:s3cret-1@db/a   | postgres://ann:[hidden]@db/a
        DEFAULT_KEY_SERDE          | com.example.Serde              | com.example.Serde
        """)
    void environmentVariablesShowNoSecrets(String name, String value, String shown) {
        MainSpec main = new MainSpec("app", "", List.of(), Map.of(), Map.of(name, value));
        JobSecrets secrets = new JobSecrets(new JobSpec("job", "app", Map.of(), Optional.of(main)));

        assertThat(secrets.redacted().main().orElseThrow().env()).isEqualTo(Map.of(name, shown));
        assertThat(secrets.mask("cannot use " + value)).doesNotContain("s3cret");
    }

    @Test
    void anErrorIsMaskedUnlessThePasswordIsAPlainWord() {
        JobSecrets secrets = secrets(Map.of("db.password", "s3cret-1", "other.password", "login"));

        assertThat(secrets.mask("login with s3cret-1 failed")).isEqualTo("login with [hidden] failed");
    }
}
