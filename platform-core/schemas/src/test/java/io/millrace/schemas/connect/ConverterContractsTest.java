package io.millrace.schemas.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.format.SchemaType;
import java.util.HexFormat;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.connect.data.Schema;
import org.junit.jupiter.api.Test;

/** Contexts, GUIDs and rules in a converter. */
class ConverterContractsTest {

    private static final String RULES = "{'ruleSet':{'domainRules':[{'name':'hide','type':'ENCRYPT'}]}}";
    private static final byte[] A = {2, 'a'};

    private final ConverterFixture fixture = new ConverterFixture(SchemaType.AVRO);

    @Test
    void oneIdMeansAnotherSchemaInEachTopic() {
        fixture.register("texts-value", "'string'", "{}");
        fixture.register(":.eu:blobs-value", "'bytes'", "{}");
        RegistryConverter converter = fixture.converter();

        assertThat(converter
                        .toConnectData("texts", WireFormat.frame(1, A))
                        .schema()
                        .type())
                .isEqualTo(Schema.Type.STRING);
        assertThat(converter
                        .toConnectData("blobs", WireFormat.frame(1, A))
                        .schema()
                        .type())
                .isEqualTo(Schema.Type.BYTES);
        assertThatThrownBy(() -> converter.toConnectData("other", WireFormat.frame(1, A)))
                .hasMessageContaining("differs between the contexts . and .eu");
    }

    @Test
    void aGuidHeaderIsReadAndNotPassedOn() {
        fixture.register(":.eu:texts-value", "'string'", "{}");
        Headers headers = new RecordHeaders()
                .add("__value_schema_id", HexFormat.of().parseHex("01095d71cf12556b9d5e330ad575b3df5d"));

        assertThat(fixture.converter().toConnectData("t", headers, A).value()).isEqualTo("a");
        fixture.converter().fromConnectData("t", headers, Schema.INT32_SCHEMA, 1);
        assertThat(headers).isEmpty();
    }

    @Test
    void aRuleIsSkippedOnlyOnRequest() {
        byte[] framed = WireFormat.frame(fixture.register("t-value", "'string'", RULES), A);
        RegistryConverter skipping = fixture.converter("rule.executors._default_.disabled=true");

        assertThatThrownBy(() -> fixture.converter().fromConnectData("t", Schema.STRING_SCHEMA, "a"))
                .hasMessageContaining("the ENCRYPT rule hide");
        assertThatThrownBy(() -> fixture.converter().toConnectData("t", framed))
                .hasMessageContaining("the ENCRYPT rule hide");
        assertThat(skipping.fromConnectData("t", Schema.STRING_SCHEMA, "a")).isEqualTo(framed);
        assertThat(skipping.toConnectData("t", framed).value()).isEqualTo("a");
    }
}
