package io.millrace.schemas.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Test;

/** Metadata and rules, as Confluent's documentation of data contracts describes them. */
class ContractsTest extends RestFixture {

    private static final String FIRST = order("{'name':'ssn','type':'string'}");
    private static final String SECOND =
            order("{'name':'ssn','type':'string'}", "{'name':'n','type':'int','default':0}");
    private static final String RULES = "'ruleSet':{'domainRules':[{'name':'hide','type':'ENCRYPT','tags':['PII']}]}";

    @Test
    void aNewVersionInheritsTheRulesThatAnotherRegistryStored() {
        topic.add(
                "{\"keytype\":\"SCHEMA\",\"subject\":\"a\",\"version\":1,\"magic\":1}",
                with("'subject':'a','version':1,'id':7," + RULES, FIRST).replace('\'', '"'));

        assertThat(register("a", FIRST)).isEqualTo(7);
        assertThat(ok("POST /subjects/a/versions", SECOND)).contains("'id':8", "'name':'hide'", "'schema':");
        assertThat(ok("POST /subjects/a", SECOND)).contains("'id':8");
        assertThat(ok("GET /schemas/ids/8")).contains("'name':'hide'");
        assertThat(register("b", SECOND)).isEqualTo(9);
    }

    @Test
    void rulesAloneMakeAVersionAndAnEmptySetEndsThem() {
        register("a", with("'ruleSet':{'domainRules':[]},'metadata':{}", FIRST));

        assertThat(register("a", "{" + RULES + "}")).isEqualTo(2);
        assertThat(ok("GET /schemas/ids/2")).contains("ssn", "hide");
        assertThat(register("a", FIRST)).isEqualTo(1);
        assertThat(register("a", with("'ruleSet':{}", FIRST))).isEqualTo(3);
        assertThat(ok("POST /subjects/a/versions", SECOND)).doesNotContain("hide");
        assertThat(json("GET /schemas?ruleType=ENCRYPT", "").findValuesAsText("id"))
                .containsExactly("2");
    }

    @Test
    void aSchemasOwnValuesLieBetweenTheDefaultsAndTheOverrides() {
        register("a", FIRST);
        ok("PUT /config", """
            {'defaultMetadata':{'properties':{'a':'default','b':'default'},'sensitive':['b']},
             'overrideMetadata':{'properties':{'c':'override'}},
             'defaultRuleSet':{'domainRules':[{'name':'hide','type':'CEL'},{'name':'first','type':'CEL'}]},
             'overrideRuleSet':{'domainRules':[{'name':'last','type':'CEL'}]}}
            """);
        String body = with(RULES + ",'metadata':{'properties':{'b':'own','c':'own'},'sensitive':['a']}", SECOND);

        assertThat(register("a", FIRST)).isEqualTo(2);
        assertThat(register("a", FIRST)).isEqualTo(2);
        JsonNode version = json("POST /subjects/a/versions", body);
        assertThat(version.get("metadata").toString().replace('"', '\''))
                .isEqualTo("{'properties':{'a':'default','b':'own','c':'override'},'sensitive':['a','b']}");
        assertThat(version.get("ruleSet").findValuesAsText("name")).containsExactly("first", "hide", "last");
        assertThat(version.get("ruleSet").findValuesAsText("type")).containsExactly("CEL", "ENCRYPT", "CEL");
        assertThat(register("a", body)).isEqualTo(3);
    }

    @Test
    void aVersionNumberInTheRequestIsStoredAndLetsAnEarlierSchemaReturn() {
        register("a", FIRST);
        register("a", SECOND);

        assertThat(ok("POST /subjects/a/versions", with("'version':3", FIRST)))
                .contains("'id':3", "'confluent:version':'3'");
        assertThat(register("a", with("'version':3", FIRST))).isEqualTo(3);
        assertThat(register("a", with("'version':-1", FIRST))).isEqualTo(3);
        assertThat(ok("POST /subjects/a/versions", with("'version':-1", SECOND)))
                .contains("'id':4", "'confluent:version':'4'");
        assertThat(ok("POST /subjects/a", with("'metadata':{'properties':{'confluent:version':'1'}}", FIRST)))
                .contains("'id':1");
        assertThat(ok("POST /subjects/a/versions", order())).contains("'confluent:version':'5'");
        assertThat(register("a", order())).isEqualTo(5);
    }

    @Test
    void aCompatibilityGroupAllowsABreakingChangeAndIsFoundByItsMetadata() {
        ok("PUT /config/a", "{'compatibilityGroup':'major'}");
        register("a", with("'metadata':{'properties':{'major':'1','team':'x'}}", FIRST));
        assertThat(error("POST /subjects/a/versions", schema("'int'"))).startsWith("409");
        register("a", with("'metadata':{'properties':{'major':'2','team':'x'}}", schema("'int'")));

        assertThat(register("a", with("'metadata':{'properties':{'major':'1'}}", SECOND)))
                .isEqualTo(3);
        assertThat(ok("GET /subjects/a/metadata?key=major&value=1")).contains("'version':3");
        assertThat(ok("GET /subjects/a/metadata?key=major&value=1&key=team&value=x"))
                .contains("'version':1");
        assertThat(error("GET /subjects/a/metadata?key=major&value=3", "")).startsWith("40403");
    }

    @Test
    void aConfigurationCanBeSentBackAsItWasReceived() {
        ok("PUT /config/a", "{'compatibility':'FULL','defaultMetadata':{'properties':{'a':'b'}}}");
        String config = ok("GET /config/a");

        ok("PUT /config/b", config);
        assertThat(ok("GET /config/b")).isEqualTo(config);
        assertThat(ok("PUT /config/b", with("'compatibility':'NONE'", config))).contains("'compatibility':'NONE'");
    }

    @Test
    void anUnsupportedSettingOfAnotherRegistryStopsNewVersionsUntilItIsChanged() {
        topic.add(
                "{\"keytype\":\"CONFIG\",\"subject\":\"a\",\"magic\":0}",
                "{\"subject\":\"a\",\"validateFields\":true}");

        assertThat(error("POST /subjects/a/versions", FIRST)).contains("validateFields=true is not supported");
        ok("PUT /config/a", "{'validateFields':false}");
        assertThat(register("a", FIRST)).isEqualTo(1);
    }

    @Test
    void tagsArePropagatedOnRequest() {
        String propagate = "'propagateSchemaTags':true";
        String tagged = "{'name':'ssn','type':'string','confluent:tags':['PII']}";
        register("avro", with(propagate, order(tagged)));
        String object = "{'type':'object','properties':{'ssn':{'type':'string'%s}}%s}";
        register("json", with("'schemaType':'JSON'", schema(object.formatted(",'confluent:tags':['PII']", ""))));
        String message = "{'schemaType':'PROTOBUF'," + propagate
                + ",'schema':'import \\'confluent/meta.proto\\'; message M { optional string a = 1 %s; }'}";
        register("proto", message.formatted("[(confluent.field_meta).tags = \\'PII\\']"));

        assertThat(register("avro", with(propagate, FIRST))).isEqualTo(1);
        assertThat(ok("POST /subjects/avro/versions", with(propagate, SECOND)))
                .contains("'version':2", tagged.replace("'", "\\'"));
        assertThat(ok(
                        "POST /subjects/json/versions",
                        with("'schemaType':'JSON'," + propagate, schema(object.formatted("", ",'title':'T'")))))
                .contains("'version':2", "PII");
        assertThat(register("proto", message.formatted("[(confluent.field_meta).tags = \\'PII\\']")))
                .isEqualTo(3);
        assertThat(error("POST /subjects/proto/versions", message.formatted("")))
                .contains("propagateSchemaTags");
    }
}
