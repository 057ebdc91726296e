package io.millrace.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.store.SizeLimit;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Imports, encryption keys and the size limit. */
class MigrationTest extends RestFixture {

    private static final String KEKS = "/dek-registry/v1/keks";
    private static final String KEK = "{'name':'k','kmsType':'local-kms','kmsKeyId':'key'}";
    private static final String DEK =
            "{'kekName':'k','subject':':.eu:a','algorithm':'AES256_SIV','version':2,'encryptedKeyMaterial':'AAAA','ts':5}";
    private static final String GUID = "00000000-0000-0000-0000-000000000007";
    private static final String CONTENTS = "{'versions':["
            + version(":.eu:a", 5, referencing(schema("['Order']"), "Order", "z")) + ","
            + version(":.eu:z", 4, with("'deleted':true,'guid':'" + GUID + "'", order())) + ","
            + version("b", 4, with("'metadata':{'properties':{'confluent:version':'1'}}", schema("'int'")))
            + "%s],'configs':{':.eu:':{'compatibilityLevel':'FULL'}},'modes':{'b':'READONLY'},'keys':[" + KEK + ","
            + with("'keyMaterial':'plain'", DEK) + "]}";

    private static String version(String subject, int id, String body) {
        return with("'subject':'" + subject + "','version':1,'id':" + id, body);
    }

    @Test
    void anImportKeepsEverythingAndCanBeRepeated() {
        assertThat(ok("POST /schemas/import", CONTENTS.formatted(""))).isEqualTo("{'added':3}");
        assertThat(ok("POST /schemas/import", CONTENTS.formatted(""))).isEqualTo("{'added':0}");
        topic.compact();
        start(topic.startNode());

        assertThat(ok("GET /subjects")).isEqualTo("[':.eu:a','b']");
        assertThat(ok("GET /schemas/guids/" + GUID)).contains("Order");
        assertThat(ok("GET /schemas/ids/4")).contains("'confluent:version':'1'");
        assertThat(ok("GET /contexts/.eu/config")).contains("FULL");
        assertThat(ok("GET /mode/b")).contains("READONLY");
        assertThat(ok("GET /contexts/.eu" + KEKS + "/k/deks/a/versions/-1?algorithm=AES256_SIV"))
                .isEqualTo(DEK);
        assertThat(register(":.eu:new", schema("'long'"))).isEqualTo(6);
    }

    @Test
    void anImportNamesAllProblemsAndChangesNothing() {
        register("taken", schema("'long'"));
        ok("POST /schemas/import", "{'highestIds':{'.':9,'.eu':5}}");
        String problems = "," + version("c", 1, schema("'int'")) + "," + version("d", 9, schema("'Missing'"));

        assertThat(error("POST /schemas/import", CONTENTS.formatted(problems)))
                .contains("version 1 of c: id 1 already belongs", "version 1 of d: invalid AVRO schema");
        assertThat(ok("GET /subjects?deleted=true")).isEqualTo("['taken']");
        assertThat(ok("GET " + KEKS)).isEqualTo("[]");
        assertThat(register("new", schema("'double'"))).isEqualTo(10);
        assertThat(register(":.eu:new", schema("'double'"))).isEqualTo(6);
    }

    @Test
    void aCompressedImportIsBoundedByWhatItExpandsTo() throws IOException {
        start(topic.startNode(new SizeLimit(32_000)));

        assertThat(importCompressed("{'versions':[" + "{},".repeat(1_000) + "{}]}"))
                .contains("42209", "more than 2000 JSON tokens");
        assertThat(importCompressed(" ".repeat(64_000) + "{}")).contains("42209", "more than 64000 bytes");
        assertThat(importCompressed(CONTENTS.formatted(""))).isEqualTo("{\"added\":3}");
    }

    private String importCompressed(String json) throws IOException {
        ByteArrayOutputStream compressed = new ByteArrayOutputStream();
        try (OutputStream out = new GZIPOutputStream(compressed)) {
            out.write(json.replace('\'', '"').getBytes(UTF_8));
        }
        return new String(send("POST /schemas/import", compressed.toByteArray()).body(), UTF_8);
    }

    @Test
    void onlyForceImportsWhatTheRegistryCannotUse() {
        String contents = "{'versions':[" + version("d", 9, schema("'Missing'"))
                + "],'configs':{'d':{'compatibilityPolicy':'LOGICAL'}}}";

        assertThat(error("POST /schemas/import", contents)).contains("version 1 of d", "compatibilityPolicy=LOGICAL");
        ok("POST /schemas/import?force=true", contents);
        assertThat(ok("GET /schemas/ids/9")).contains("Missing");
        assertThat(error("POST /schemas/import?force=true", "{'modes':{'a':'FORWARD'}}"))
                .contains("FORWARD is not supported");
    }

    @Test
    void aKeyIsNeverReplaced() {
        assertThat(error("POST " + KEKS + "/k/deks/a", "{'encryptedKeyMaterial':'AAAA'}"))
                .startsWith("40470");
        ok("POST " + KEKS, KEK);
        topic.loseNextAcknowledgment();
        ok("POST " + KEKS + "/k/deks/a", "{'encryptedKeyMaterial':'AAAA'}");

        assertThat(error("POST " + KEKS, KEK.replace("'key'", "'other'"))).startsWith("40971");
        assertThat(error("POST " + KEKS + "/k/deks", "{'subject':'a','encryptedKeyMaterial':'BBBB'}"))
                .startsWith("40971");
        assertThat(error(
                        "POST /schemas/import",
                        "{'keys':[{'kekName':'k','subject':'a','encryptedKeyMaterial':'BBBB'}]}"))
                .contains("already exists");
        assertThat(error("POST " + KEKS, with("'shared':true", KEK))).contains("shared=true is not supported");
        assertThat(error("POST " + KEKS + "/k/deks/b", "{}")).contains("does not contact a KMS");
        assertThat(ok("GET " + KEKS + "/k/deks/a")).contains("AAAA");
    }

    @Test
    void theKeysOfAnotherRegistryAreServedAndRotated() {
        keysTopic.add(
                "{\"tenant\":\"default\",\"name\":\"k\",\"type\":\"KEK\"}",
                with("'type':'KEK'", KEK).replace('\'', '"'));
        String dek = with("'type':'DEK'", DEK).replace('\'', '"');
        keysTopic.add(dek.replaceFirst(",\"encrypted.*", ",\"tenant\":\"default\"}"), dek);
        String path = KEKS + "/k/deks/:.eu:a";

        assertThat(ok("GET " + path + "/versions/2?algorithm=AES256_SIV")).isEqualTo(DEK);
        assertThat(error("POST " + path, "{'algorithm':'AES256_SIV','version':2,'encryptedKeyMaterial':'BBBB'}"))
                .startsWith("40971");
        ok("POST " + path, "{'algorithm':'AES256_SIV','version':3,'encryptedKeyMaterial':'BBBB'}");
        assertThat(ok("GET " + path + "/versions?algorithm=AES256_SIV")).isEqualTo("[2,3]");
        assertThat(ok("GET " + path + "/versions/latest?algorithm=AES256_SIV")).contains("BBBB");
    }

    @Test
    void aTextCountsOnceAndAFullRegistryStillServesAndDeletes() {
        start(topic.startNode(new SizeLimit(120_000)));
        String large = schema("{'type':'int','note':'" + "x".repeat(50_000) + "','n':%d}");
        IntStream.range(0, 10).forEach(i -> register(":.c" + i + ":a", large.formatted(1)));
        assertThat(store.sizeWarning()).isEmpty();
        register("b", large.formatted(2));
        assertThat(store.sizeWarning().orElseThrow()).contains("will soon reject");
        assertThat(error("POST /subjects/c/versions", large.formatted(3)))
                .startsWith("42209")
                .contains("schemas.max.bytes=120000");

        start(topic.startNode(new SizeLimit(100_000)));
        assertThat(register("b", large.formatted(2))).isEqualTo(1);
        assertThat(store.sizeWarning().orElseThrow()).contains("rejects new schemas");
        assertThat(error("POST " + KEKS, KEK)).startsWith("42209");
        assertThat(error("PUT /config/c", "{'compatibility':'FULL'}")).startsWith("42209");
        ok("DELETE /subjects/b");
        ok("DELETE /subjects/b?permanent=true");
        assertThat(store.sizeWarning()).isEmpty();
    }

    @Test
    @Tag(Suite.SEEDED)
    void theSizeDoesNotDependOnTheHistory() {
        Random random = new Random(Seed.get());
        for (int i = 0; i < 200; i++) {
            String subject = "s" + random.nextInt(8);
            ok(
                    "PUT /config/" + subject,
                    "{'compatibility':'NONE','compatibilityGroup':'" + "g".repeat(random.nextInt(9)) + "'}");
            register(
                    subject,
                    with(
                            "'metadata':{'properties':{'a':'" + random.nextInt(3) + "'}}",
                            schema("{'type':'fixed','name':'f','size':" + random.nextInt(20) + "}")));
            if (random.nextInt(3) == 0) {
                ok("DELETE /subjects/" + subject);
                ok("DELETE /subjects/" + subject + "?permanent=true");
            }
        }
        topic.compact();

        assertThat(topic.startNode().read(RegistryState::bytes)).isEqualTo(store.read(RegistryState::bytes));
    }
}
