package io.millrace.demo;

import io.millrace.launcher.Options;
import io.millrace.launcher.Platform;
import io.millrace.launcher.PrivateFiles;
import io.millrace.postgres.EmbeddedPostgres;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * {@code millrace demo}: starts the platform with a real PostgreSQL, keeps writing orders, and shows them come back captured, counted in windows
 * and delivered. With {@code --seconds} it ends by itself, after it has compared every window with the orders it was made of.
 */
@Command(name = "millrace demo", sortOptions = false,
        description = "Capture changes from PostgreSQL, count orders in windows, and write the results back.")
public final class Demo implements Callable<Integer> {

    private static final int WINDOW_SECONDS = 10;
    private static final int SWAP_EVERY_SECONDS = 5;
    private static final int KILL_EVERY_SECONDS = 10;
    private static final int LEAST_TO_KILL = 3;
    static final int MOST_NODES = 9;
    private static final int DRAIN_SECONDS = 90;
    private static final String CAPTURE = "shop-capture";
    private static final List<String> CONNECTORS = List.of(CAPTURE, "order-stats-sink");
    /** How often in a row, a second apart, everything must be equal before it counts as settled. */
    private static final int SETTLED = 3;

    @Option(names = "--seconds", paramLabel = "N", description = "Run for N seconds, then drain, reconcile and exit with code 0 if every window is exact, otherwise 1.")
    private int seconds;

    @Option(names = "--kafka-streams", description = "Run the pipeline as a Kafka Streams job between two connectors, instead of as SQL.")
    private boolean kafkaStreams;

    @Option(names = "--swap", description = "Replace the JDBC sink bundle with another build every few seconds.")
    private boolean swap;

    @Option(names = "--nodes", paramLabel = "N", defaultValue = "1", description = "Number of nodes in the cluster (default: ${DEFAULT-VALUE}).")
    private int nodeCount;

    @Option(names = "--kill", description = "Periodically kill and restart a node; requires --nodes 3 or more.")
    private boolean kill;

    @Option(names = "--rate", paramLabel = "N", defaultValue = "100", description = "New orders per second (default: ${DEFAULT-VALUE}).")
    private int rate;

    @Option(names = "--postgres", paramLabel = "URL", description = "Use this server instead of the embedded one, with an empty database: postgresql://user:password@host:port/db")
    private String postgres;

    @Option(names = "--data", paramLabel = "DIR", defaultValue = "demo-data", description = "Data directory (default: ${DEFAULT-VALUE}); runs with different --nodes, --kafka, --kafka-streams or --postgres use a subdirectory.")
    private Path data;

    @Option(names = "--listen", paramLabel = "HOST:PORT", defaultValue = "localhost:9092", description = "Address of the Kafka listener (default: ${DEFAULT-VALUE}).")
    private String listen;

    @Option(names = "--kafka", paramLabel = "HOST:PORT,..", description = "Run on this Kafka cluster, with one node; the demo's topics are not deleted afterwards.")
    private String kafka;

    @Option(names = "--http", paramLabel = "HOST:PORT", defaultValue = "localhost:8083", description = "Address of the REST API and web console (default: ${DEFAULT-VALUE}).")
    private String http;

    @Option(names = {"-h", "--help"}, usageHelp = true, description = "Show this help.")
    private boolean help;

    private final PrintStream out = System.out;
    private volatile EmbeddedPostgres server;
    private volatile Platform platform;
    /** Null where there is one node, in this process. */
    private volatile SeveralNodes nodes;
    private volatile OrderWriter writer;
    /** Null where the demo brings its own server. */
    private volatile ShopDatabase users;
    private volatile boolean interrupted;
    private int swaps;

    public static void main(String[] arguments) {
        System.exit(run(arguments));
    }

    /** @return the exit code: 0, or 1 if the demo failed or the counts differ, or 2 if the arguments are wrong */
    public static int run(String... arguments) {
        return new CommandLine(new Demo()).setExecutionExceptionHandler((failure, line, parsed) -> {
            line.getErr().println("millrace demo: " + (failure.getMessage() == null ? failure.toString() : failure.getMessage()));
            return 1;
        }).setParameterExceptionHandler((wrong, parsed) -> {
            wrong.getCommandLine().getErr().println("millrace demo: " + wrong.getMessage().replace('\n', ' ') + "; see millrace demo --help");
            return CommandLine.ExitCode.USAGE;
        }).execute(arguments);
    }

    @Override
    public Integer call() throws Exception {
        if (rate < 1 || rate > 100_000) {
            throw new IllegalArgumentException("--rate " + rate + " is out of range; use 1 to 100000 orders per second");
        }
        if (nodeCount < 1 || nodeCount > MOST_NODES) {
            throw new IllegalArgumentException("--nodes " + nodeCount + " is out of range; use 1 to " + MOST_NODES);
        }
        if (kill && nodeCount < LEAST_TO_KILL) {
            throw new IllegalArgumentException("--kill requires --nodes " + LEAST_TO_KILL + " or more: a smaller cluster loses its quorum when a node fails");
        }
        if (kafka != null && nodeCount > 1) {
            throw new IllegalArgumentException("--kafka supports only one node; remove --nodes");
        }
        data = data.toAbsolutePath().normalize();
        Thread hook = new Thread(this::interrupt, "demo-shutdown");
        Runtime.getRuntime().addShutdownHook(hook);
        try {
            return play();
        } catch (Exception e) {
            if (interrupted) {
                // Everything goes away beneath it.
                return 0;
            }
            throw e;
        } finally {
            if (!interrupted) {
                shutDown();
                Runtime.getRuntime().removeShutdownHook(hook);
            }
        }
    }

    private int play() throws Exception {
        ShopDatabase database = prepareDatabase();
        Path etc = kafkaStreams ? writeConfiguration(database) : Files.createDirectories(data.resolve("etc"));
        if (nodeCount > 1) {
            nodes = new SeveralNodes(home(), data, etc, listen, http, out);
            nodes.start(nodeCount);
        } else {
            startPlatform(etc);
        }
        writer = new OrderWriter(database, rate, new SplittableRandom());
        boolean backlog = kafkaStreams && !Reconciliation.of(database, WINDOW_SECONDS).exact();
        if (!backlog) {
            writer.start();
        }
        if (platform != null) {
            platform.awaitStarted();
        }
        try (PlatformRest rest = new PlatformRest(this::url)) {
            SqlPipeline pipeline = new SqlPipeline(database, WINDOW_SECONDS, nodeCount);
            if (!kafkaStreams) {
                rest.awaitConnectors();
                pipeline.start(rest);
            } else if (users != null) {
                rest.awaitConnectors();
                for (String connector : CONNECTORS) {
                    rest.provideConnector(etc.resolve("connectors").resolve(connector + ".json"));
                }
            }
            if (backlog) {
                // A new order would advance stream time past the grace period of the old ones, which are then dropped.
                out.println("counting the orders that the last run left behind");
                if (!awaitExact(database).exact()) {
                    throw new IOException("the orders of the last run were not counted, with no progress for " + DRAIN_SECONDS + " s; see the logs in " + data
                            + ", or delete that directory to start over");
                }
                writer.start();
            }
            boolean screen = seconds == 0 && System.console() != null && System.console().isTerminal();
            LiveView view = new LiveView(out, screen, database, writer, rest);
            if (!kafkaStreams) {
                view.show(pipeline.text());
            }
            watch(view, rest);
            writer.stop();
            if (writer.failure() != null) {
                throw new SQLException("writing to the shop database failed: " + writer.failure().getMessage(), writer.failure());
            }
            return reconcile(database) ? 0 : 1;
        }
    }

    private static Path home() {
        return Path.of(System.getProperty("millrace.home"));
    }

    private String url() {
        return nodes != null ? nodes.url() : "http://" + platform.http();
    }

    /** Also moves {@code data} to the directory of this setup. */
    private ShopDatabase prepareDatabase() throws IOException, InterruptedException, SQLException {
        users = postgres == null ? null : ShopDatabase.at(postgres);
        SetupDirectory directory = SetupDirectory.open(data, !kafkaStreams, nodeCount, kafka, users == null ? null : users.url());
        data = directory.path();
        ShopDatabase database = users == null ? startDatabase() : users;
        database.prepare(!kafkaStreams);
        if (users != null && !directory.belongsTo(database.tablesId())) {
            // Also the tables that a killed run of another setup left.
            database.clear(capture());
            database.prepare(!kafkaStreams);
            directory.resetFor(database.tablesId());
        }
        // Not earlier: PostgreSQL may run as another user, who must be able to enter.
        PrivateFiles.createDirectory(data);
        return database;
    }

    private String capture() {
        return kafkaStreams ? CAPTURE : SqlPipeline.CAPTURE;
    }

    private ShopDatabase startDatabase() throws IOException, InterruptedException {
        long start = System.nanoTime();
        out.println("starting PostgreSQL in " + data.resolve("postgres"));
        // The connectors of the last run resume with its port.
        Path portFile = data.resolve("postgres").resolve("port");
        int port = Files.exists(portFile) && Files.readString(portFile).matches("\\d{1,5}") ? Integer.parseInt(Files.readString(portFile)) : 0;
        try {
            server = EmbeddedPostgres.start(data.resolve("postgres"), port);
        } catch (IOException e) {
            if (port == 0) {
                throw e;
            }
            server = EmbeddedPostgres.start(data.resolve("postgres"));
        }
        Files.writeString(portFile, Integer.toString(server.port()));
        out.printf("  PostgreSQL on 127.0.0.1:%d after %d ms%n", server.port(), millisSince(start));
        return new ShopDatabase(server.url(), "postgres", "");
    }

    private void startPlatform(Path etc) throws Exception {
        long jvm = ManagementFactory.getRuntimeMXBean().getStartTime();
        long untilMain = MAIN_ENTERED_MILLIS - jvm;
        long start = System.nanoTime();
        Path home = home();
        Options options = Platform.options(home).data(data).etc(etc).http(http)
                .plugins(kafkaStreams ? List.of(home.resolve("demo").resolve("plugins")) : List.of());
        platform = Platform.start(kafka == null ? options.listen(listen) : options.kafka(kafka));
        platform.awaitReady();
        if (kafka != null) {
            out.printf(Locale.ROOT, "platform started on the Kafka cluster at %s after %d ms%n", kafka, millisSince(start));
            out.println(platform.describe());
            return;
        }
        String[] address = platform.listen().split(":");
        FirstRecord.acknowledge(address[0], Integer.parseInt(address[1]));
        long platformMillis = millisSince(start);
        out.printf(Locale.ROOT, "platform started: first record acknowledged (acks=all, on disk) after %d ms (JVM %d ms, platform %d ms)%n",
                untilMain + platformMillis, untilMain, platformMillis);
        out.println(platform.describe());
    }

    private static final long MAIN_ENTERED_MILLIS = System.currentTimeMillis();

    private void watch(LiveView view, PlatformRest rest) throws InterruptedException, IOException {
        long end = seconds == 0 ? Long.MAX_VALUE : System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        // On a busy machine a round takes longer than a second. The kills and swaps that were asked for still happen.
        long lastFault = Math.max(kill ? lastRound(KILL_EVERY_SECONDS) : 0, swap ? lastRound(SWAP_EVERY_SECONDS) : 0);
        for (int second = 1; (System.nanoTime() < end || second <= lastFault) && writer.failure() == null; second++) {
            TimeUnit.NANOSECONDS.sleep(second <= lastFault ? 1_000_000_000L : Math.min(1_000_000_000L, Math.max(0, end - System.nanoTime())));
            view.refresh(swaps);
            if (kill && second % KILL_EVERY_SECONDS == 0) {
                nodes.killOne();
            }
            if (swap && second % SWAP_EVERY_SECONDS == 0) {
                swapSink(rest);
            }
        }
    }

    /** Returns the last multiple of the interval before the end of a timed run, or 0. */
    private long lastRound(int intervalSeconds) {
        return Math.max(0, seconds - 1) / intervalSeconds * intervalSeconds;
    }

    private void swapSink(PlatformRest rest) throws IOException, InterruptedException {
        Path home = home();
        Path shipped;
        try (var bundles = Files.list(home.resolve("plugins"))) {
            shipped = bundles.filter(bundle -> bundle.getFileName().toString().contains("jdbc")).findFirst()
                    .orElseThrow(() -> new IOException("no JDBC bundle in " + home.resolve("plugins")));
        }
        int build = (int) (System.currentTimeMillis() / 1000 % 1_000_000_000);
        Path rebuilt = PluginSwap.rebuild(shipped, build, data.resolve("builds"));
        long start = System.nanoTime();
        String version = rest.updatePlugin("jdbc", rebuilt).path("version").asText();
        swaps++;
        out.printf("swapped the JDBC sink bundle for %s in %d ms%n", version, millisSince(start));
        Files.deleteIfExists(rebuilt);
    }

    /** @return an exact result that has settled, or the last one that differed */
    private static Reconciliation awaitExact(ShopDatabase database) throws SQLException, InterruptedException {
        int settled = 0;
        int stalledSeconds = 0;
        long mostCounted = 0;
        while (true) {
            TimeUnit.SECONDS.sleep(1);
            Reconciliation now = Reconciliation.of(database, WINDOW_SECONDS);
            settled = now.exact() ? settled + 1 : 0;
            // A pipeline that is still catching up is slow, not wrong.
            long counted = Math.min(now.countedOrders(), now.orders());
            stalledSeconds = counted > mostCounted ? 0 : stalledSeconds + 1;
            mostCounted = Math.max(mostCounted, counted);
            if (settled == SETTLED || (settled == 0 && stalledSeconds >= DRAIN_SECONDS)) {
                return now;
            }
        }
    }

    private boolean reconcile(ShopDatabase database) throws SQLException, InterruptedException {
        out.println("draining");
        Reconciliation now = awaitExact(database);
        if (nodes != null && nodes.kills() > 0) {
            out.println(nodes.kills() + " node kills while orders flowed");
        }
        if (swaps > 0) {
            out.println(swaps + " swaps of the JDBC sink bundle while orders flowed");
        }
        out.printf(Locale.ROOT, "orders:       %,d worth %,d cents%norder_stats:  %,d worth %,d cents, in %,d windows%n",
                now.orders(), now.amountCents(), now.countedOrders(), now.countedCents(), now.windows());
        if (now.exact()) {
            out.println("reconciled exactly");
            return true;
        }
        out.println("NOT reconciled: " + now.differingWindows() + " windows differ");
        now.differences().forEach(difference -> out.println("  " + difference));
        return false;
    }

    /** The connector and job files, and where the database is; what a user would put into {@code etc} by hand. */
    private Path writeConfiguration(ShopDatabase database) throws IOException {
        Path etc = data.resolve("etc");
        Path source = Path.of(System.getProperty("millrace.home"), "demo", "etc");
        copy(source, etc, new SetupDirectory(data).dslJobFile().orElse(null));
        Properties properties = database.properties();
        Path file = etc.resolve("postgres.properties");
        Files.deleteIfExists(file);
        try (OutputStream written = Files.newOutputStream(PrivateFiles.create(file))) {
            properties.store(written, null);
        }
        return etc;
    }

    /** @param retained a file that is not replaced, or null */
    private static void copy(Path from, Path to, Path retained) throws IOException {
        Files.walkFileTree(from, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
                Files.createDirectories(to.resolve(from.relativize(folder)));
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
                Path target = to.resolve(from.relativize(file));
                if (!target.equals(retained)) {
                    Files.copy(file, target, StandardCopyOption.REPLACE_EXISTING);
                }
                return FileVisitResult.CONTINUE;
            }
        });
    }

    private void interrupt() {
        interrupted = true;
        out.println("\nstopping");
        shutDown();
    }

    private synchronized void shutDown() {
        try {
            if (writer != null) {
                writer.stop();
            }
            if (users != null) {
                clear(users);
            }
            if (platform != null) {
                platform.stop();
            }
            if (nodes != null) {
                nodes.close();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            if (server != null) {
                server.stop();
            }
        }
    }

    /** The user's server is left as it was found. */
    private void clear(ShopDatabase database) throws InterruptedException {
        List<String> left;
        try {
            if (platform != null || nodes != null) {
                try (PlatformRest rest = new PlatformRest(this::url)) {
                    if (kafkaStreams) {
                        for (String connector : CONNECTORS) {
                            rest.deleteConnector(connector);
                        }
                    } else {
                        rest.sql(SqlPipeline.DROP);
                    }
                }
            }
            left = database.clear(capture());
        } catch (IOException | SQLException e) {
            out.println("tables of the demo, its replication slot and its publication (millrace_" + capture().replace('-', '_')
                    + "...) may still be on your server: " + e.getMessage());
            return;
        }
        out.println(left.isEmpty() ? "removed the demo's tables, replication slot and publication from your server"
                : "removed the demo's tables from your server; to remove the rest, run " + String.join("; ", left));
    }

    private static long millisSince(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
