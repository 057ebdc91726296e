package io.millrace.itest.upgrade;

import static io.millrace.itest.upgrade.ArchivedDatabases.SOURCE;
import static io.millrace.itest.upgrade.ArchivedDatabases.TARGET;

import java.time.Duration;

/**
 * The database copy of {@link ThirdFormat}: {@code ledger} copies the table {@code entries}. The table has no key, so a
 * change that is applied twice leaves a second row. One row exists only in the target, and a new snapshot would remove
 * it.
 */
record ThirdFormatCopy(ArchivedCluster cluster, ArchivedDatabases databases) {

    private static final String ROWS = "TABLE entries";

    void write() throws Exception {
        databases.run(SOURCE, "CREATE TABLE entries (entry text); ALTER TABLE entries REPLICA IDENTITY FULL");
        insert("1 snapshot");
        cluster.command(
                "copy",
                "create",
                "ledger",
                ArchivedDatabases.url(SOURCE),
                ArchivedDatabases.url(TARGET),
                "--tables",
                "entries",
                "--set",
                "retention.ms=" + Duration.ofDays(365_000).toMillis());
        awaitStreaming();
        insert("2 streamed");
        insert("3 to be deleted");
        databases.awaitInTarget(ROWS, "1 snapshot", "2 streamed", "3 to be deleted");
        databases.run(TARGET, "INSERT INTO entries VALUES ('0 only in the target')");
    }

    /** Leaves a change that only the archived WAL has. */
    void writeAfterTheStop() throws Exception {
        insert("4 after the stop");
    }

    void verify() throws Exception {
        databases.run(SOURCE, "DELETE FROM entries WHERE entry = '3 to be deleted'");
        insert("5 new");
        databases.awaitInTarget(ROWS, "0 only in the target", "1 snapshot", "2 streamed", "4 after the stop", "5 new");
        awaitStreaming();
    }

    private void insert(String entry) throws Exception {
        databases.run(SOURCE, "INSERT INTO entries VALUES ('" + entry + "')");
    }

    private void awaitStreaming() throws Exception {
        cluster.await(
                "the copy to stream",
                () -> cluster.get(1, "/copies/ledger").path("state").asText().equals("streaming"));
    }
}
