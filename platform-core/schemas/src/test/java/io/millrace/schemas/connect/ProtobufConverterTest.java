package io.millrace.schemas.connect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import java.time.Instant;
import java.util.Date;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;

class ProtobufConverterTest {

    private static final String EVENT = """
        syntax = 'proto3';
        import 'google/protobuf/timestamp.proto';
        import 'google/protobuf/wrappers.proto';
        message Event {
          enum Kind { A = 0; B = 1; }
          Kind kind = 1; uint32 size = 2; int32 zero = 3; optional int32 absent = 4; map<string, int64> counts = 5;
          google.protobuf.StringValue note = 6; google.protobuf.Timestamp at = 7;
          oneof payment { string card = 8; bool cash = 9; }
        }\
        """;

    private final ConverterFixture fixture = new ConverterFixture(SchemaType.PROTOBUF);

    @Test
    void protobufsOwnParserReadsTheValues() {
        byte[] bytes = fixture.converter().fromConnectData("t", EveryType.ROW, EveryType.row(Double.NaN));

        assertThat(fixture.schema(1)
                        .decode(WireFormat.payload(bytes), JsonStyle.READABLE)
                        .toString()
                        .replace('"', '\''))
                .contains(
                        "'tiny':-128,'small':300,'order_total':{'value':'DA==','precision':2,'scale':-2}",
                        "'day':{'year':1969,'month':12,'day':31}",
                        "'time':{'hours':0,'minutes':0,'seconds':1,'nanos':0},'at':'1970-01-01T00:00:00.001Z'",
                        "'tags':[{'value':'ä'},{}],'flags':[{'key':'a','value':true}]",
                        "'from':{'x':'NaN'}}");
        assertThat(fixture.schema(1).recordNames()).first().isEqualTo("my_db.public.orders.Value");
    }

    @Test
    void readsSchemasThatNoConverterWrote() {
        int id = fixture.register(EVENT);
        String json = """
            {"kind": "B", "size": 4294967295, "counts": {"a": 1}, "note": "n", "card": "c", "at": "2020-01-02T03:04:05Z"}\
            """;
        byte[] payload = fixture.schema(id).encode(Json.parse(json), JsonStyle.STANDARD);

        Struct event = (Struct) fixture.read(id, payload).value();

        assertThat(event.toString())
                .startsWith("Struct{kind=B,size=4294967295,zero=0,counts={a=1},note=Struct{value=n},at=")
                .endsWith(",payment_0=Struct{card=c}}");
        assertThat(event.get("at")).isEqualTo(Date.from(Instant.parse("2020-01-02T03:04:05Z")));
        assertThat(fixture.read(id, payload, "int.for.enums=true", "wrapper.for.nullables=true", "flatten.unions=true")
                        .value()
                        .toString())
                .contains("kind=1,", ",note=n,", ",card=c}");
        assertThat(fixture.read(id, payload, "generate.index.for.unions=false")
                        .value()
                        .toString())
                .endsWith(",payment=Struct{card=c}}");
    }

    @Test
    void confluentsDecimalIsADecimalIfItsFieldHasAScale() {
        int id = fixture.register("""
            syntax = 'proto3'; import 'confluent/meta.proto'; import 'confluent/type/decimal.proto';
            message Price {
              confluent.type.Decimal net = 1 [(confluent.field_meta) = {params: {key: 'scale', value: '2'}}];
              confluent.type.Decimal rate = 2;
            }\
            """);
        String json = "{\"net\": {\"value\": \"Dw==\", \"scale\": 1}, \"rate\": {\"scale\": 4}}";

        Struct price = (Struct) fixture.read(id, fixture.schema(id).encode(Json.parse(json), JsonStyle.STANDARD))
                .value();

        assertThat(price.get("net")).hasToString("1.50");
        assertThat(price.getStruct("rate").get("scale")).isEqualTo(4);
    }

    @Test
    void aRecursiveOrExponentialMessageIsRejected() {
        StringBuilder doubling = new StringBuilder("syntax = 'proto3';");
        for (int i = 0; i < 40; i++) {
            doubling.append("message M%d { M%2$d a = 1; M%2$d b = 2; }".formatted(i, i + 1));
        }
        int exponential = fixture.register(doubling + "message M40 {}");
        int recursive = fixture.register("syntax = 'proto3'; message Node { map<string, Node> children = 1; }");

        assertThatThrownBy(() -> fixture.read(exponential, new byte[1]))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("expands to more than");
        assertThatThrownBy(() -> fixture.read(recursive, new byte[1]))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("Node.children is recursive");
    }
}
