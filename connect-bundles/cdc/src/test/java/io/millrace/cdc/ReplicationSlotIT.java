package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.ConnectException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Slots are one name space for everybody who reads from a server. */
@ExtendWith(Server.class)
class ReplicationSlotIT {

    private static final String SLOTS = "SELECT slot_name FROM pg_replication_slots WHERE slot_name LIKE 'millrace_%s%%'";

    @Test
    void connectorsWhoseNamesDifferInASignOnlyDoNotTakeEachOthersSlot() throws Exception {
        Server.run("CREATE TABLE leads (id int PRIMARY KEY)", "CREATE TABLE deals (id int PRIMARY KEY)", "INSERT INTO leads VALUES (1)", "INSERT INTO deals VALUES (1)");
        try (Capture first = Capture.of("crm-eu", "public.leads").start(); Capture second = Capture.of("crm_eu", "public.deals")) {
            first.take("crm-eu.public.leads", 1);
            second.start().take("crm_eu.public.deals", 1);
            Server.run("INSERT INTO leads VALUES (2)", "INSERT INTO deals VALUES (2)");
            assertThat(first.take("crm-eu.public.leads", 1)).hasSize(1);
            assertThat(second.take("crm_eu.public.deals", 1)).hasSize(1);
        }
    }

    @Test
    void aNameIsOfOneClusterOnlyAndFitsPostgres() {
        String longName = "a connector with quite a long name ".repeat(3);
        assertThat(new CaptureName("one", longName).own()).hasSizeLessThanOrEqualTo(63).matches("[a-z0-9_]+")
                .isNotEqualTo(new CaptureName("two", longName).own()).isNotEqualTo(new CaptureName("one", longName + "2").own());
    }

    @Test
    void aSlotThatSomebodyElseReadsFromIsRefusedAndLeftAlone() throws Exception {
        Server.run("CREATE TABLE shared (id int PRIMARY KEY)", "INSERT INTO shared VALUES (1)");
        Map<String, String> settings = Map.of(CaptureConfig.TABLES, "public.shared", "slot.name", "shared_slot");
        try (Capture first = new Capture("sharing", settings).start()) {
            first.take("sharing.public.shared", 1);
            Capture second = new Capture("intruder", settings);
            assertThatThrownBy(second::start).isInstanceOf(ConnectException.class).hasMessageContainingAll("shared_slot", "for connector sharing", "slot.name");
            Server.run("INSERT INTO shared VALUES (2)");
            assertThat(first.take("sharing.public.shared", 1)).hasSize(1);
            // As if it were of no connector of ours.
            Server.run("DO $$ BEGIN EXECUTE (SELECT format('COMMENT ON PUBLICATION %I IS NULL', pubname) FROM pg_publication WHERE pubname LIKE 'millrace_sharing%'); END $$");
            assertThatThrownBy(second::start).isInstanceOf(ConnectException.class).hasMessageContainingAll("shared_slot", "is in use by", "slot.name");
        }
        Server.run("SELECT pg_drop_replication_slot('shared_slot')");
    }

    @Test
    void aChangedSlotNameCanBeChangedBackWithoutLoss() throws Exception {
        Server.run("CREATE TABLE reslotted (id int PRIMARY KEY)", "INSERT INTO reslotted VALUES (1)");
        try (Capture capture = Capture.of("reslotted", "public.reslotted").start()) {
            capture.take("reslotted.public.reslotted", 1);
            capture.stop();
            Server.run("INSERT INTO reslotted VALUES (2)");
            assertThatThrownBy(capture.with(Map.of("slot.name", "never_created"))::start).hasMessageContaining("change it back");
            assertThat(capture.with(Map.of("slot.name", "")).start().take("reslotted.public.reslotted", 1)).singleElement()
                    .satisfies(record -> assertThat(record.value().toString()).contains("after=Struct{id=2}"));
        }
    }

    @Test
    void aCaptureThatAnEarlierVersionBeganGoesOnWithItsSlot() throws Exception {
        Server.run("CREATE TABLE former (id int PRIMARY KEY)", "INSERT INTO former VALUES (1)");
        Map<String, String> asBefore = Map.of(CaptureConfig.TABLES, "public.former", "slot.name", "millrace_old_one", "publication.name", "millrace_old_one");
        Map<String, String> settings = new HashMap<>(asBefore);
        Capture old = new Capture("old-one", settings).start();
        old.take("old-one.public.former", 1);
        old.stop();
        Server.run("COMMENT ON PUBLICATION millrace_old_one IS NULL", "INSERT INTO former VALUES (2)");
        try (Capture updated = old.with(Map.of("slot.name", "", "publication.name", "")).start()) {
            assertThat(updated.take("old-one.public.former", 1)).singleElement().satisfies(record -> assertThat(record.value().toString()).contains("after=Struct{id=2}"));
            assertThat(Server.column(SLOTS.formatted("old_one"))).containsExactly("millrace_old_one");
        }
        assertThat(Server.column(SLOTS.formatted("old_one"))).isEmpty();
    }

    @Test
    void aSnapshotThatWasInterruptedIsMadeAnewWithItsOwnSlotAndNobodyElses() throws Exception {
        Server.run("CREATE TABLE broken (id int PRIMARY KEY)", "INSERT INTO broken VALUES (1)", "SELECT pg_create_logical_replication_slot('millrace_broken', 'pgoutput')");
        try (Capture broken = Capture.of("broken", "public.broken").start()) {
            broken.stop();
            Server.run("INSERT INTO broken VALUES (2)");
            assertThat(broken.start().take("broken.public.broken", 2)).hasSize(2);
            assertThat(Server.column(SLOTS.formatted("broken"))).hasSize(2).contains("millrace_broken");
        }
        assertThat(Server.column(SLOTS.formatted("broken"))).containsExactly("millrace_broken");
        Server.run("SELECT pg_drop_replication_slot('millrace_broken')");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "publication.name=users_halved,snapshot.include.collection.list=public.halved.*", "snapshot.mode=always"})
    void rowsThatAreDeletedWhileTheFirstSnapshotIsInterruptedAreToldOf(String options) throws Exception {
        String table = "halved" + Math.abs(options.hashCode());
        Server.run("CREATE TABLE " + table + " (id int PRIMARY KEY)", "INSERT INTO " + table + " SELECT generate_series(1, 20)", "CREATE PUBLICATION users_halved FOR TABLE " + table);
        Map<String, String> settings = new HashMap<>(Map.of(CaptureConfig.TABLES, "public." + table, "max.batch.size", "1", "max.queue.size", "2"));
        Stream.of(options.split(",")).filter(option -> !option.isEmpty()).map(option -> option.split("=")).forEach(option -> settings.put(option[0], option[1]));
        try (Capture capture = new Capture(table, settings).start()) {
            CopiedKeys copy = new CopiedKeys(capture, table + ".public." + table);
            copy.await(1);
            assertThat(capture.warnings()).isEmpty();
            capture.stop();
            Server.run("DELETE FROM " + table + " WHERE id = 1", "INSERT INTO " + table + " VALUES (21)");
            capture.start();
            copy.await(IntStream.rangeClosed(2, 21).toArray());
            assertThat(capture.warnings()).singleElement().asString().contains("some rows are in their topic twice");
            capture.stop();
            Server.run("DELETE FROM " + table + " WHERE id = 2");
            capture.start();
            copy.await(IntStream.rangeClosed(3, 21).toArray());
            assertThat(capture.warnings()).isEmpty();
        } finally {
            Server.run("DROP PUBLICATION users_halved");
        }
    }

    @Test
    void aSlotThatIsGoneIsNamedAtOnce() throws Exception {
        Server.run("CREATE TABLE vanished (id int PRIMARY KEY)", "INSERT INTO vanished VALUES (1)");
        try (Capture capture = Capture.of("vanished", "public.vanished").start()) {
            capture.take("vanished.public.vanished", 1);
            capture.stop();
            Server.run("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots WHERE slot_name LIKE 'millrace_vanished%'");
            assertThatThrownBy(capture::start).isInstanceOf(ConnectException.class).hasMessageContainingAll("no longer exists", "/connectors/vanished/offsets");
        }
    }

    @Test
    void aDeletedConnectorTakesItsSlotAndPublicationAlongAndLeavesTheUsers() throws Exception {
        Server.run("CREATE TABLE gone (id int PRIMARY KEY)", "INSERT INTO gone VALUES (1)", "CREATE PUBLICATION users_own FOR TABLE gone");
        String made = "SELECT slot_name FROM pg_replication_slots WHERE slot_name ~ 'gone|chosen' UNION SELECT pubname FROM pg_publication WHERE pubname ~ 'gone|users_own'";
        Capture own = Capture.of("gone", "public.gone").start();
        own.take("gone.public.gone", 1);
        own.stop();
        assertThat(Server.column(made)).as("after a stop").hasSize(2);
        own.delete();
        assertThat(Server.column(made)).containsExactly("users_own");

        Capture named = new Capture("gone2", Map.of(CaptureConfig.TABLES, "public.gone", "slot.name", "chosen")).start();
        named.take("gone2.public.gone", 1);
        named.stop().delete();
        assertThat(Server.column(made)).as("a slot that it made under the user's name").containsExactly("users_own");

        Capture users = new Capture("gone3", Map.of(CaptureConfig.TABLES, "public.gone", "publication.name", "users_own")).start();
        users.take("gone3.public.gone", 1);
        users.stop().delete();
        assertThat(Server.column(made)).containsExactly("users_own");
    }
}
