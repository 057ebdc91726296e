package io.millrace.schemas.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.Config;
import io.millrace.schemas.registry.Deletions;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.registry.Settings;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegistryStoreTest {

    private static final String OLD_KARAPACE_KEY =
            "{\"subject\":\"old\",\"version\":1,\"magic\":1,\"keytype\":\"SCHEMA\"}";
    private static final String FOREIGN_VALUE = """
        {"subject":"old","version":1,"id":41,"schema":"\\"int\\"","ts":5,"deleted":false}\
        """;

    private final InMemoryTopic topic = new InMemoryTopic();
    private final Registrar registrar = new Registrar(new SchemaParser());

    @Test
    void writesConfluentsLayout() {
        RegistryStore node = topic.startNode();
        register(node, "orders-value", 7);
        node.write(state ->
                Settings.updateConfig(state, RegistryState.GLOBAL, Json.object().put(Config.LEVEL, "FULL")));
        topic.compact();

        assertThat(topic.contents()).containsExactly("""
            {"keytype":"SCHEMA","subject":"orders-value","version":1,"magic":1} {"subject":"orders-value","version":1,"id":1,\
            "schema":"{\\"type\\":\\"fixed\\",\\"name\\":\\"f\\",\\"size\\":7}","deleted":false}\
            """, """
            {"keytype":"NOOP","subject":"millrace.highest.id","magic":0} {"id":1}\
            """, """
            {"keytype":"CONFIG","subject":null,"magic":0} {"compatibilityLevel":"FULL"}\
            """);
    }

    @Test
    void aNodeThatIsFencedAfterItsDecisionDecidesAgain() {
        RegistryStore other = topic.startNode();
        topic.beforeNextAppend(() -> assertThat(register(other, "b", 2)).isEqualTo(1));

        assertThat(register(topic.startNode(), "a", 1)).isEqualTo(2);
    }

    @Test
    void aWriteWhoseAcknowledgmentIsLostIsNotRepeated() {
        RegistryStore node = topic.startNode();
        topic.loseNextAcknowledgment();

        assertThat(register(node, "a", 1)).isEqualTo(1);
        assertThat(node.<List<SubjectVersion>>read(state -> state.versions("a", true)))
                .hasSize(1);
    }

    @Test
    void anIdIsNotReusedAfterPermanentDeletionAndCompaction() {
        RegistryStore node = topic.startNode();
        register(node, "a", 1);
        deletePermanently(node, "a");
        topic.compact();

        assertThat(register(topic.startNode(), "b", 2)).isEqualTo(2);
    }

    @Test
    void anIdIsNotReusedAfterTheLogWasLost() {
        register(topic.startNode(), "a", 1);
        topic.loseAllRecords();

        assertThat(register(topic.startNode(), "b", 2)).isEqualTo(2);
    }

    @Test
    void anUnreadableRecordStopsWritesUntilItIsReplaced() {
        RegistryStore node = topic.startNode();
        register(node, "a", 1);
        topic.add("not a key of the registry", "x");
        topic.add(OLD_KARAPACE_KEY, FOREIGN_VALUE.replace("\"deleted\"", "\"schemaType\":\"XSD\",\"deleted\""));

        assertThat(register(node, "a", 1)).isEqualTo(1);
        assertThatThrownBy(() -> register(node, "b", 2)).hasMessageContainingAll(OLD_KARAPACE_KEY, "XSD");
        topic.add(OLD_KARAPACE_KEY, FOREIGN_VALUE);
        assertThat(register(node, "b", 2)).isEqualTo(42);
    }

    @Test
    void anUnknownIdIsLookedUpInTheLog() {
        RegistryStore reader = topic.startNode();
        reader.read(state -> state.highestId(""));
        int id = register(topic.startNode(), "a", 1);

        assertThat(reader.<SubjectVersion>find(
                        state -> state.versionsWithId("", id).stream().findAny()))
                .isPresent();
    }

    @Test
    void anotherRegistrysTopicIsReadOnly() {
        topic.add(OLD_KARAPACE_KEY, FOREIGN_VALUE);
        RegistryStore node = topic.startNode();

        assertThat(node.<Integer>read(state -> state.highestId(""))).isEqualTo(41);
        assertThatThrownBy(() -> register(node, "a", 1)).hasMessage("another registry owns the topic");
        assertThat(register(topic.startNodeThatTakesOver(), "a", 1)).isEqualTo(42);
        assertThat(register(node, "b", 2)).isEqualTo(43);
    }

    @Test
    void foreignRecordsKeepTheirMembersAndAreDeletedUnderTheirOwnKeys() {
        topic.add(OLD_KARAPACE_KEY, FOREIGN_VALUE);
        RegistryStore node = topic.startNodeThatTakesOver();

        node.write(state -> Deletions.deleteSubject(state, "old", false));
        topic.compact();
        assertThat(topic.contents())
                .filteredOn(record -> record.contains("SCHEMA"))
                .singleElement()
                .asString()
                .contains("\"ts\":5,\"deleted\":true");

        node.write(state -> Deletions.deleteSubject(state, "old", true));
        topic.compact();
        assertThat(topic.contents()).noneMatch(record -> record.contains("SCHEMA"));
    }

    @Test
    void replaysSubjectDeletionsWithinTheirContextAndSkipsUnknownRecords() {
        topic.add(OLD_KARAPACE_KEY, FOREIGN_VALUE);
        topic.add("{\"keytype\":\"ASSOC\",\"magic\":0}", "{}");
        topic.add(OLD_KARAPACE_KEY.replace("old", ":.team:old"), FOREIGN_VALUE.replace("old", ":.team:old"));
        topic.add(
                "{\"keytype\":\"DELETE_SUBJECT\",\"subject\":\"old\",\"magic\":0}",
                "{\"subject\":\"old\",\"version\":1}");

        assertThat(topic.startNode().<List<SubjectVersion>>read(state -> state.versionsWithId("", 41)))
                .singleElement()
                .matches(SubjectVersion::deleted);
    }

    @Test
    @Tag(Suite.SEEDED)
    void noIdIsAssignedTwiceWhateverHappensBetweenWrites() {
        Random random = new Random(Seed.get());
        List<RegistryStore> nodes = new ArrayList<>(List.of(topic.startNode(), topic.startNode(), topic.startNode()));
        Map<Integer, Integer> sizesById = new HashMap<>();
        BiConsumer<Integer, Integer> registerOn =
                (node, size) -> assertThat(sizesById.put(register(nodes.get(node), "s" + size, size), size))
                        .isNull();
        for (int size = 1; size < 200; size += 2) {
            int node = random.nextInt(nodes.size());
            int rival = size + 1;
            switch (random.nextInt(5)) {
                case 0 -> topic.beforeNextAppend(() -> registerOn.accept((node + 1) % nodes.size(), rival));
                case 1 -> topic.loseNextAcknowledgment();
                case 2 -> nodes.set(node, topic.startNode());
                default -> {}
            }
            registerOn.accept(node, size);
            if (random.nextBoolean()) {
                deletePermanently(nodes.get(node), "s" + size);
                topic.compact();
            }
        }
    }

    /** Registers a schema that is identified by its size. */
    private int register(RegistryStore node, String subject, int size) {
        SchemaSource source = new SchemaSource(
                SchemaType.AVRO, "{\"type\":\"fixed\",\"name\":\"f\",\"size\":" + size + "}", List.of());
        return node.write(state -> registrar.register(state, Registration.of(subject, source)))
                .id();
    }

    private static void deletePermanently(RegistryStore node, String subject) {
        node.write(state -> Deletions.deleteSubject(state, subject, false));
        node.write(state -> Deletions.deleteSubject(state, subject, true));
    }
}
