package io.millrace.demo;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Where one setup of the demo (kind of pipeline, number of nodes, Kafka cluster, database server) keeps its data.
 *
 * <p>A database and the platform that captures it must stay a pair. A new platform on an old database snapshots old
 * orders in any order, drops some as late, and overwrites their windows with partial counts. So the first setup takes
 * the directory that the user named, and every other one gets a subdirectory with a database of its own.
 */
record SetupDirectory(Path path) {

    private static final String OWNER_FILE = "setup";
    private static final String TABLES_FILE = "tables";
    private static final String ON_KAFKA = "kafka-";
    private static final Pattern DSL_JOB = Pattern.compile("\"job\"\\s*:\\s*\"order-stats\"");

    /**
     * Creates the directory if it does not exist.
     *
     * @param sql    whether the pipeline is SQL. Directories of earlier releases hold a job.
     * @param kafka  the address of the user's Kafka cluster, or null
     * @param server the address of the user's PostgreSQL, or null
     */
    static SetupDirectory open(Path data, boolean sql, int nodes, String kafka, String server) throws IOException {
        String setup = (sql ? "sql-" : "") + (kafka == null ? name(nodes) : ON_KAFKA + digest(kafka));
        Files.createDirectories(data);
        // Never the user's own directory, because it is emptied whenever the server's tables are new.
        if (server != null) {
            return new SetupDirectory(Files.createDirectories(data.resolve(setup + "-postgres-" + digest(server))));
        }
        Path ownerFile = data.resolve(OWNER_FILE);
        if (Files.notExists(ownerFile) && isFreeFor(data, setup)) {
            Files.writeString(ownerFile, setup + "\n");
        }
        boolean owner = read(ownerFile).filter(setup::equals).isPresent();
        return new SetupDirectory(owner ? data : Files.createDirectories(data.resolve(setup)));
    }

    /** Earlier releases wrote no owner file, so the owner is inferred from the contents. Mixed contents have none. */
    private static boolean isFreeFor(Path data, String setup) {
        if (Files.notExists(data.resolve("postgres"))) {
            return Files.notExists(data.resolve("etc").resolve("postgres.properties"));
        }
        int clusterNodes = 0;
        while (Files.exists(data.resolve("node-" + (clusterNodes + 1)))) {
            clusterNodes++;
        }
        if (Files.exists(data.resolve("broker"))) {
            return clusterNodes == 0 && setup.equals(name(1));
        }
        return clusterNodes == 0 ? setup.startsWith(ON_KAFKA) : clusterNodes > 1 && setup.equals(name(clusterNodes));
    }

    /** Whether the data here came from these tables of the user's server. */
    boolean belongsTo(String tablesId) throws IOException {
        return read(path.resolve(TABLES_FILE)).filter(tablesId::equals).isPresent();
    }

    /**
     * Returns the job file if it defines the DSL job of an earlier release. That file must not be replaced, because the
     * Kafka Streams job cannot read the DSL job's state.
     */
    Optional<Path> dslJobFile() throws IOException {
        Path file = path.resolve("etc").resolve("jobs").resolve("order-stats.json");
        return read(file).filter(DSL_JOB.asPredicate()).map(_ -> file);
    }

    /** Deletes the data captured from tables that no longer exist. Only for a setup on the user's server. */
    void resetFor(String tablesId) throws IOException {
        // On the user's Kafka cluster the job's state outlives this directory.
        Optional<Path> retained = path.getFileName().toString().startsWith(ON_KAFKA) ? dslJobFile() : Optional.empty();
        try (Stream<Path> files = Files.walk(path)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                if (retained.filter(job -> job.startsWith(file)).isEmpty()) {
                    Files.delete(file);
                }
            }
        }
        Files.writeString(Files.createDirectories(path).resolve(TABLES_FILE), tablesId + "\n");
    }

    private static Optional<String> read(Path file) throws IOException {
        return Files.exists(file)
                ? Optional.of(Files.readString(file, StandardCharsets.UTF_8).strip())
                : Optional.empty();
    }

    private static String name(int nodes) {
        return nodes == 1 ? "1-node" : nodes + "-nodes";
    }

    private static String digest(String address) {
        return HexFormat.of().toHexDigits(address.hashCode());
    }
}
