package io.millrace.schemas.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.schemas.format.SchemaType;
import org.apache.kafka.connect.errors.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaConverterTest {

    private final ConverterFixture fixture = new ConverterFixture(SchemaType.JSON);

    @Test
    void writesPlainJsonOfClosedObjects() {
        byte[] bytes =
                fixture.converter("decimal.format=NUMERIC").fromConnectData("t", EveryType.ROW, EveryType.row(1));
        fixture.converter("object.additional.properties=true").fromConnectData("u", EveryType.ROW, EveryType.row(1));

        assertThat(new String(bytes, 5, bytes.length - 5, UTF_8).replace('"', '\''))
                .isEqualTo("{'tiny':-128,'small':300,'order total':null,'order_total':1.2E+3,'day':-1,'time':1000,"
                        + "'at':1,'micros':-9223372036854775808,'ratio':0.1,'blob':'AP8=','tags':['ä',null],"
                        + "'flags':{'a':true},'counts':[{'key':1,'value':{'x':1.0}}],'from':{'x':1.0},'to':null}");
        assertThat(fixture.schema(1).text()).contains("\"additionalProperties\":false");
        assertThat(fixture.schema(2).text()).doesNotContain("\"additionalProperties\":false");
    }

    @Test
    void notANumberIsRejected() {
        assertThatThrownBy(() -> fixture.converter().fromConnectData("t", EveryType.ROW, EveryType.row(Double.NaN)))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("field x is NaN");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'properties':{'a':{'type':'integer'},'b':{'type':'number','default':2}}} | {'c':1} | Struct{b=2.0}
        {'properties':{'a':{'properties':{},'default':{}}}} | {} | Struct{}
        {'type':['string','null']} | null | null
        {'properties':{'any':{},'list':{'type':'array'}}} | {'any':{'a':1},'list':['b']} | Struct{any={"a":1},list=["b"]}
        {'type':'object','additionalProperties':{'type':'integer'}} | {'a':1.0} | {a=1}
        {'allOf':[{'$ref':'#/$defs/a'},{'properties':{'b':{'enum':['x']}}}],'$defs':{'a':{'properties':{'a':{'type':'boolean'}}}}} | {'a':true,'b':'x'} | Struct{a=true,b=x}
        {'anyOf':[{'type':'integer'},{'type':'string'},{'type':'null'}]} | 's' | Struct{field_1=s}
        {'oneOf':[{'properties':{'op':{'const':'add'}}},{'properties':{'op':{'const':'drop'}}}]} | {'op':'drop'} | Struct{field_1=Struct{op=drop}}
        """)
    void readsSchemasThatNoConverterWrote(String schema, String json, String expected) {
        assertThat(String.valueOf(read(schema, json))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {'properties':{'a':{'type':'integer'}}} | {'a':1.5} | property a does not fit its type
        {'properties':{'a':{'type':'integer'}}} | {'a':1e999999999} | the exponent of 1E+999999999 is beyond 1000
        {'properties':{'a':{'type':'number'}}} | {'a':-9e36854775808} | the exponent of a number is beyond 1000
        {'properties':{'a':{'type':'string'}},'required':['a']} | {} | property a must be present
        {'properties':{'next':{'$ref':'#'}}} | {} | property next is recursive
        {'$ref':'#'} | {} | is recursive
        """)
    void whatConnectCannotHoldIsRejected(String schema, String json, String message) {
        assertThatThrownBy(() -> read(schema, json))
                .isInstanceOf(DataException.class)
                .hasMessageContaining(message);
    }

    @Test
    void constraintsAreCheckedOnRequest() {
        String schema = "{'type':'integer','minimum':5}";

        assertThat(read(schema, "4")).isEqualTo(4L);
        assertThatThrownBy(() -> read(schema, "4", "json.fail.invalid.schema=true"))
                .isInstanceOf(DataException.class)
                .hasMessageContaining("minimum");
    }

    private Object read(String schema, String json, String... settings) {
        return fixture.read(fixture.register(schema), json.replace('\'', '"').getBytes(UTF_8), settings)
                .value();
    }
}
