package io.millrace.schemas.rest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.access.SchemaFinder;
import io.millrace.schemas.connect.LocalSchemaClient;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.store.RegistryStore;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Contexts, aliases and GUIDs. */
class ContextsTest extends RestFixture {

    private static final String INT = schema("'int'");
    private static final String LONG = schema("'long'");

    @Test
    void eachContextHasItsOwnIds() {
        assertThat(register("prices-value", INT)).isEqualTo(1);
        assertThat(register(":.eu:stock-value", LONG)).isEqualTo(1);
        assertThat(ok("POST /contexts/.eu/subjects/prices-value/versions", INT)).startsWith("{'id':2,");

        for (String request : List.of(
                "/schemas/ids/1?subject=:.eu:stock-value",
                "/schemas/ids/1?subject=:.eu:",
                "/schemas/ids/1?subject=stock-value",
                "/contexts/eu/schemas/ids/1",
                "/contexts/:.eu:/subjects/stock-value/versions/1",
                "/subjects/stock-value/versions/latest")) {
            assertThat(ok("GET " + request)).as(request).contains("long");
        }
        for (String request : List.of(
                "/schemas/ids/1",
                "/schemas/ids/1?subject=other-value",
                "/contexts/./schemas/ids/1?subject=stock-value")) {
            assertThat(ok("GET " + request)).as(request).contains("int");
        }
        assertThat(error("GET /schemas/ids/2", "")).startsWith("40403");
        assertThat(error("GET /schemas/ids/1?subject=:.us:stock-value", "")).startsWith("40403");
        assertThat(ok("GET /contexts")).isEqualTo("['.','.eu']");
        assertThat(ok("GET /subjects")).isEqualTo("[':.eu:prices-value',':.eu:stock-value','prices-value']");
        assertThat(ok("GET /subjects?subjectPrefix=:*:pr")).isEqualTo("[':.eu:prices-value','prices-value']");
        assertThat(ok("GET /contexts/.eu/subjects?subjectPrefix=s")).isEqualTo("[':.eu:stock-value']");
        assertThat(ok("GET /contexts/./subjects")).isEqualTo("['prices-value']");
        assertThat(ok("GET /contexts/.eu/schemas/ids/1/subjects")).isEqualTo("[':.eu:stock-value']");
    }

    @Test
    void aWriterOfRecordsDoesNotHideItsTopicsSubjectBehindANewOne() {
        LocalSchemaClient converter = new LocalSchemaClient(store, new SchemaParser());
        Registration wider =
                Registration.of("a-value", new SchemaSource(SchemaSource.type("AVRO"), "\"double\"", List.of()));
        register(":.eu:a-value", INT);

        assertThat(ok("POST /subjects/a-value/versions?anyContext=true", LONG)).contains("'version':2");
        assertThat(converter.register(wider).id()).isEqualTo(3);
        assertThat(ok("GET /subjects")).isEqualTo("[':.eu:a-value']");

        register(":.us:a-value", INT);
        assertThat(error("POST /subjects/a-value/versions?anyContext=true", LONG))
                .contains(":.eu:a-value, :.us:a-value", "alias");
        assertThatThrownBy(() -> converter.register(wider)).hasMessageContaining("alias");
        ok("PUT /config/a-value", "{'alias':':.us:a-value'}");
        assertThat(converter.register(wider).id()).isEqualTo(2);
    }

    @Test
    void anIdOfAContextIsNotReusedAfterPermanentDeletion() {
        register(":.eu:a", INT);
        ok("DELETE /subjects/:.eu:a");
        ok("DELETE /subjects/:.eu:a?permanent=true");
        topic.compact();
        start(topic.startNode());

        assertThat(register(":.eu:b", LONG)).isEqualTo(2);
        assertThat(register("b", LONG)).isEqualTo(1);
    }

    @Test
    void aContextHasItsOwnSettingsAndInheritsOnlyTheGlobalOnes() {
        ok("PUT /config", "{'compatibility':'FULL'}");
        ok("PUT /config/:.__GLOBAL:", "{'compatibility':'FORWARD'}");
        ok("PUT /contexts/.eu/config", "{'compatibility':'NONE'}");
        ok("PUT /contexts/.us/mode", "{'mode':'READONLY'}");

        assertThat(ok("GET /config/a?defaultToGlobal=true")).contains("FULL");
        assertThat(ok("GET /config/:.eu:a?defaultToGlobal=true")).contains("NONE");
        assertThat(ok("GET /config/:.us:a?defaultToGlobal=true")).contains("FORWARD");
        assertThat(error("POST /subjects/:.us:a/versions", INT)).startsWith("42205");
        assertThat(register("a", INT)).isEqualTo(1);
    }

    @Test
    void aReferenceIsInTheContextOfItsSchemaUnlessItIsQualified() {
        register("order", order("{'name':'outer','type':'int'}"));
        register(":.eu:order", order("{'name':'inner','type':'int'}"));
        register(":.eu:near", referencing(schema("['Order']"), "Order", "order"));
        register(":.eu:far", referencing(schema("['Order']"), "Order", ":.:order"));

        assertThat(ok("GET /subjects/:.eu:near/versions/1/schema?format=resolved"))
                .contains("inner");
        assertThat(ok("GET /subjects/:.eu:far/versions/1/schema?format=resolved"))
                .contains("outer");
        assertThat(ok("GET /contexts/.eu/schemas/ids/2")).contains("'subject':':.eu:order'");
        assertThat(error("DELETE /subjects/:.eu:order", "")).startsWith("42206").contains("[2]");
        assertThat(error("DELETE /subjects/order", "")).startsWith("42206").contains("[3]");
    }

    @Test
    void anAliasStandsForItsSubject() {
        register(":.eu:new", INT);
        ok("PUT /config/old", "{'alias':':.eu:new'}");

        assertThat(register("old", LONG)).isEqualTo(2);
        assertThat(ok("GET /subjects/old/versions/2")).startsWith("{'subject':':.eu:new'");
        assertThat(ok("GET /schemas/ids/2?subject=old")).contains("long");
        assertThat(ok("GET /schemas?aliases=true")).contains("'aliases':['old']");
        ok("PUT /config/old", "{'alias':null}");
        assertThat(error("GET /subjects/old/versions", "")).startsWith("40401");
    }

    /** The GUIDs are those that Confluent's Java client 8.3.1 computes. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        095d71cf-1255-6b9d-5e33-0ad575b3df5d | {'schema':'{\\'type\\': \\'string\\'}'}
        75f6afa2-edf2-83c3-3649-460068032c10 | {'schema':'[\\'Order\\']','references':[{'name':'Order','subject':'order','version':1}]}
        789bd0c7-146e-9c82-3b01-f69735030161 | {'schema':'\\'int\\'','metadata':{'properties':{'z':1,'a':'größe'},'tags':{'R.b':['Y','X']},'sensitive':['z']}}
        ae6e233e-f442-bd14-58bd-1b0927bdfccd | {'schema':'\\'int\\'','ruleSet':{'enableAt':'CLIENT',\
            'migrationRules':[{'name':'m','type':'JSONATA','mode':'UPGRADE','expr':'$'}],\
            'domainRules':[{'name':'d','doc':'x','kind':'CONDITION','type':'CEL','tags':['B','A'],'params':{'q':'1','p':'2'},\
            'expr':'true','onSuccess':'NONE','onFailure':'ERROR','disabled':true}],\
            'encodingRules':[{'name':'e','type':'ENCRYPT_PAYLOAD','disabled':false}]}}
        """)
    void aGuidIsTheSameInAllContextsAndRegistries(String guid, String body) {
        register("order", order());
        register(":.eu:order", order());

        assertThat(ok("POST /subjects/:.eu:a/versions", body)).contains(guid);
        assertThat(ok("GET /schemas/guids/" + guid)).contains(guid, "'schema':");
        assertThat(ok("POST /subjects/b/versions", body)).contains(guid);
        assertThat(ok("GET /schemas/guids/" + guid + "/ids"))
                .isEqualTo("[{'context':'.','id':2},{'context':'.eu','id':2}]");
    }

    @Test
    void aNodeThatLagsDoesNotAnswerFromTheWrongContext() {
        register("prices-value", INT);
        RegistryStore lagging = store;
        start(topic.startNode());
        register(":.eu:stock-value", LONG);

        assertThat(schemaOfRecord(lagging, 1, "stock-value")).isEqualTo("\"long\"");
    }

    @Test
    @Tag(Suite.SEEDED)
    void aRecordGetsItsProducersSchemaOrAnErrorThatAnAliasResolves() {
        record Written(String context, String subject, int id, String schema) {}
        Random random = new Random(Seed.get());
        List<String> contexts = List.of(":.:", ":.eu:", ":.us:");
        ok("PUT /config/:.__GLOBAL:", "{'compatibility':'NONE'}");
        List<Written> records = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String context = contexts.get(random.nextInt(contexts.size()));
            String subject = "t" + random.nextInt(5) + "-value";
            String text = "{'type':'fixed','name':'f','size':" + random.nextInt(12) + "}";
            int id = register(context + subject, schema(text));
            records.add(new Written(context, subject, id, text.replace('\'', '"')));
        }
        int ambiguous = 0;
        for (Written written : records) {
            for (String subject : List.of(written.subject(), "dead-letters-value")) {
                try {
                    assertThat(schemaOfRecord(store, written.id(), subject)).isEqualTo(written.schema());
                } catch (RegistryException e) {
                    ambiguous++;
                    assertThat(e).hasMessageContaining("PUT /config/" + subject);
                    ok("PUT /config/" + subject, "{'alias':'" + written.context() + subject + "'}");
                    assertThat(schemaOfRecord(store, written.id(), subject)).isEqualTo(written.schema());
                    ok("DELETE /config/" + subject);
                }
            }
        }
        assertThat(ambiguous).isStrictlyBetween(0, 2 * records.size());
    }

    private static String schemaOfRecord(RegistryStore node, int id, String subject) {
        return new SchemaFinder(node, new Permissions(null, null, ""))
                .forRecord(
                        SchemaId.of(id),
                        subject,
                        (_, version) -> version.source().text())
                .orElseThrow();
    }
}
