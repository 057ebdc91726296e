package io.millrace.schemas.rest;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The expected responses are those of Confluent's API reference. Single quotes stand for double quotes. */
class RestApiTest extends RestFixture {

    private static final String ID = "{'name':'id','type':'long'}";
    private static final String NOTE = "{'name':'note','type':'string'}";
    private static final String NOTE_WITH_DEFAULT = "{'name':'note','type':'string','default':''}";

    @Test
    void aSchemaHasOneIdInAllSubjectsAndIsRegisteredOnce() {
        assertThat(ok("POST /subjects/a/versions", schema("{'type': 'string'}")))
                .startsWith("{'id':1,");
        assertThat(ok("POST /subjects/a/versions?normalize=False", schema("'string'")))
                .startsWith("{'id':1,");
        assertThat(ok("POST /subjects/b/versions", schema("'string'"))).startsWith("{'id':1,");

        assertThat(ok("GET /subjects/a/versions")).isEqualTo("[1]");
        assertThat(ok("GET /subjects/a/versions/latest"))
                .startsWith("{'subject':'a','version':1,'id':1,'schema':'\\'string\\'','guid':");
        assertThat(ok("POST /subjects/b", schema("'string'"))).startsWith("{'subject':'b','version':1,'id':1,");
        assertThat(ok("GET /schemas/ids/1")).startsWith("{'schema':'\\'string\\'','guid':");
        assertThat(ok("GET /schemas/ids/1/schema")).isEqualTo("'string'");
        assertThat(ok("GET /schemas/ids/1/versions"))
                .isEqualTo("[{'subject':'a','version':1},{'subject':'b','version':1}]");
        assertThat(ok("GET /subjects?offset=1&limit=5")).isEqualTo("['b']");
        assertThat(ok("GET /subjects?subjectPrefix=a")).isEqualTo("['a']");
    }

    @Test
    void normalizingIgnoresTheOrderOfMembers() {
        ok("POST /subjects/a/versions", schema("{'type':'int','x':1,'y':2}"));

        assertThat(error("POST /subjects/a", schema("{'type':'int','y':1,'x':2}")))
                .startsWith("40403");
        assertThat(ok("POST /subjects/a?normalize=true", schema("{'type':'int','y':2,'x':1}")))
                .contains("'id':1");
        ok("PUT /config", "{'normalize':true}");
        assertThat(ok("POST /subjects/a/versions", schema("{'type':'int','y':2,'x':1}")))
                .startsWith("{'id':1,");
        assertThat(ok("GET /config")).isEqualTo("{'compatibilityLevel':'BACKWARD','normalize':true}");
    }

    @ParameterizedTest
    @CsvSource({"NONE, true, true", "BACKWARD, false, true", "FORWARD, true, false", "FULL, false, false"})
    void eachLevelChecksItsDirections(String level, boolean mayAdd, boolean mayRemove) {
        ok("PUT /config", "{'compatibility':'" + level + "'}");
        ok("POST /subjects/grows/versions", order(ID));
        ok("POST /subjects/shrinks/versions", order(ID, NOTE));

        assertThat(ok("POST /compatibility/subjects/grows/versions/latest", order(ID, NOTE)))
                .isEqualTo("{'is_compatible':" + mayAdd + "}");
        assertThat(ok("POST /compatibility/subjects/shrinks/versions", order(ID)))
                .isEqualTo("{'is_compatible':" + mayRemove + "}");
    }

    @Test
    void aTransitiveLevelChecksAllVersionsAndTheErrorNamesTheField() {
        ok("POST /subjects/a/versions", order(ID));
        ok("POST /subjects/a/versions", order(ID, NOTE_WITH_DEFAULT));
        ok("PUT /config/a", "{'compatibility':'BACKWARD_TRANSITIVE'}");

        assertThat(error("POST /subjects/a/versions", order(ID, NOTE)))
                .startsWith("409 ")
                .endsWith("field note: it has no default in the new schema and is missing in version 1");
        ok("DELETE /config/a");
        assertThat(ok("POST /subjects/a/versions", order(ID, NOTE))).startsWith("{'id':3,");
    }

    @Test
    void deletionIsSoftBeforeItIsPermanent() {
        ok("POST /subjects/a/versions", order(ID));
        assertThat(error("DELETE /subjects/a?permanent=true", "")).startsWith("40405");
        assertThat(error("DELETE /subjects/a/versions/1?permanent=true", "")).startsWith("40407");

        assertThat(ok("DELETE /subjects/a")).isEqualTo("[1]");
        assertThat(error("DELETE /subjects/a", "")).startsWith("40404");
        assertThat(error("DELETE /subjects/a/versions/1", "")).startsWith("40406");
        assertThat(ok("GET /subjects")).isEqualTo("[]");
        assertThat(ok("GET /subjects?deleted=true")).isEqualTo("['a']");
        ok("GET /schemas/ids/1");

        assertThat(ok("POST /subjects/a/versions", order(ID))).startsWith("{'id':1,");
        assertThat(ok("GET /subjects/a/versions")).isEqualTo("[2]");
        assertThat(ok("DELETE /subjects/a/versions/latest")).isEqualTo("2");
        assertThat(ok("DELETE /subjects/a?permanent=true")).isEqualTo("[1,2]");
        assertThat(error("GET /schemas/ids/1", "")).startsWith("40403");
    }

    @Test
    void aReferencedVersionOutlivesItsReferrers() {
        String invoice = referencing(
                schema("{'type':'record','name':'Invoice','fields':[{'name':'order','type':'Order'}]}"),
                "Order",
                "order");
        assertThat(error("POST /subjects/invoice/versions", invoice))
                .startsWith("42201")
                .contains("version 1 of subject order does not exist");
        ok("POST /subjects/order/versions", order(ID));
        ok("POST /subjects/invoice/versions", invoice.replace("'version':1", "'version':-1"));

        assertThat(ok("GET /subjects/order/versions/1/referencedby")).isEqualTo("[2]");
        assertThat(ok("GET /schemas/ids/2/schema")).contains("'type':'Order'");
        assertThat(ok("GET /schemas/ids/2/schema?format=resolved")).contains(ID);
        assertThat(error("DELETE /subjects/order", "")).startsWith("42206");
        ok("DELETE /subjects/invoice");
        ok("DELETE /subjects/order");
        assertThat(error("DELETE /subjects/order?permanent=true", "")).startsWith("42206");
    }

    @Test
    void importModeKeepsIdsAndVersions() {
        String imported = "{'schema':'\\'int\\'','id':100,'version':4}";
        assertThat(error("POST /subjects/a/versions", imported)).startsWith("42205");
        ok("PUT /mode", "{'mode':'IMPORT'}");

        assertThat(ok("POST /subjects/a/versions", imported)).startsWith("{'id':100,");
        assertThat(ok("POST /subjects/a/versions", imported)).startsWith("{'id':100,");
        assertThat(error("POST /subjects/b/versions", imported.replace("int", "long")))
                .isEqualTo("42205 id 100 already belongs to a different schema");
        assertThat(error("POST /subjects/a/versions", imported.replace("100", "7")))
                .contains("already exists with id 100");
        assertThat(error("POST /subjects/b/versions", schema("'long'"))).contains("needs an id");

        ok("PUT /mode", "{'mode':'READWRITE'}");
        assertThat(ok("POST /subjects/a/versions", schema("'long'"))).startsWith("{'id':101,");
        assertThat(ok("GET /subjects/a/versions")).isEqualTo("[4,5]");
        assertThat(error("PUT /mode", "{'mode':'IMPORT'}")).startsWith("42205");
    }

    @Test
    void readOnlyModeRejectsChangesButFindsKnownSchemas() {
        ok("POST /subjects/a/versions", schema("'int'"));
        ok("PUT /mode/a", "{'mode':'READONLY'}");

        ok("POST /subjects/a/versions", schema("'int'"));
        assertThat(error("POST /subjects/a/versions", schema("'long'"))).startsWith("42205");
        assertThat(error("DELETE /subjects/a", "")).startsWith("42205");
        ok("PUT /mode/a", "{'mode':'READWRITE'}");
        ok("PUT /mode", "{'mode':'READONLY_OVERRIDE'}");
        assertThat(error("POST /subjects/a/versions", schema("'long'"))).startsWith("42205");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        GET /subjects/x/versions          |                                                | 40401
        GET /subjects/a/versions/2        |                                                | 40402
        GET /schemas/ids/x                |                                                | 40403
        GET /config/a                     |                                                | 40408
        GET /mode/a                       |                                                | 40409
        GET /subjects/a/versions/0        |                                                | 42202
        GET /subjects?deleted=maybe       |                                                | 422 the parameter deleted
        PUT /config                       | {'compatibility':'SIDEWAYS'}                   | 42203
        PUT /config                       | {'compatibility':'FULL','alias':'b'}           | 422 the field alias
        PUT /config                       | {'validateFields':true}                        | 422 the setting validateFields
        PUT /config                       | {'defaultMetadata':{'tags':1}}                 | 422 the field defaultMetadata.tags
        PUT /config                       | {}                                             | 42203
        POST /subjects/a/versions         | {'schema':'1','schemaTagsToAdd':[1]}           | 422 the field schemaTagsToAdd
        POST /subjects/a/versions         | {'ruleSet':{'domainRules':[{'name':'r'}]}}     | 422 the field ruleSet.domainRules needs a type
        POST /subjects/b/versions         | {'metadata':{'properties':{'a':'b'}}}          | 42201
        GET /schemas/guids/x              |                                                | 40403
        PUT /mode                         | {'mode':'FORWARD'}                             | 42204
        POST /subjects/a/versions         | {'schema':'{'}                                 | 42201
        POST /subjects/a/versions         | {'schema':'\\'Missing\\''}                     | 42201
        POST /subjects/a/versions         | {'schema':'{}','schemaType':'XML'}             | 42201
        POST /subjects/a/versions         | {'schema':'{}','schemaType':'JSON'}            | 409
        POST /subjects/a/versions         | {'schema':'1','ruleSet':{'domainRules':[1]}}   | 422 the field ruleSet
        POST /subjects/a/versions         | [                                              | 422 the body
        POST /subjects/b/versions         | {'schema':'{\\'type\\':1e999999999}','schemaType':'JSON'} | 42201
        POST /subjects/:.__GLOBAL:a/versions | {'schema':'\\'int\\''}                      | 42208
        POST /subjects/:.team:/versions   | {'schema':'\\'int\\''}                         | 42208
        """)
    void errorsHaveConfluentsCodes(String request, String body, String expected) {
        ok("POST /subjects/a/versions", schema("'int'"));

        assertThat(error(request, Objects.toString(body, ""))).startsWith(expected);
    }

    @Test
    void sizeAndNestingAreLimited() {
        String doubling = IntStream.rangeClosed(1, 40)
                .mapToObj(i ->
                        "{'type':'record','name':'T%d','fields':[{'name':'a','type':'T%2$d'},{'name':'b','type':'T%2$d'}]}"
                                .formatted(i, i - 1))
                .collect(Collectors.joining(",", "[{'type':'fixed','name':'T0','size':1},", "]"));

        assertThat(error("POST /subjects/a/versions", schema("{'type':'int','doc':'" + "x".repeat(500_000) + "'}")))
                .startsWith("42209");
        assertThat(error(
                        "POST /subjects/a/versions",
                        schema("{'type':'array','items':".repeat(300) + "'int'" + "}".repeat(300))))
                .contains("42201", "nesting depth");
        assertThat(error("POST /subjects/a/versions", schema(doubling))).contains("42201", "expands to more than");
        assertThat(error(
                        "POST /subjects/a/versions",
                        "{'schemaType':'PROTOBUF','schema':'" + "message M {".repeat(30_000) + "}".repeat(30_000)
                                + "'}"))
                .contains("42201", "nested");
    }
}
