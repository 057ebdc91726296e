import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import org.apache.flink.api.common.JobID;
import org.apache.flink.configuration.Configuration;
import org.apache.flink.runtime.minicluster.MiniCluster;
import org.apache.flink.runtime.minicluster.MiniClusterConfiguration;
import org.apache.flink.table.api.TableEnvironment;

/**
 * A Flink session cluster in one JVM, which runs one job at a time. Its arguments are a directory and the parallelism.
 * Each line of the standard input is an SQL statement, CHECKPOINT or CANCEL, and is answered by the line OK.
 */
public final class FlinkSession {

    private static final String LOOPBACK = "127.0.0.1";

    /** The settings under which Flink needs the least CPU time while its output is still exactly once. */
    private static final Map<String, String> JOB_SETTINGS = Map.of(
            "state.backend.type", "hashmap",
            "execution.checkpointing.mode", "EXACTLY_ONCE",
            "execution.checkpointing.interval", "5 min",
            // Otherwise the first checkpoint comes at a random time.
            "execution.checkpointing.min-pause", "5 min",
            "pipeline.object-reuse", "true",
            "table.exec.mini-batch.enabled", "true",
            "table.exec.mini-batch.allow-latency", "1 s",
            "table.exec.mini-batch.size", "50000",
            "table.exec.sink.upsert-materialize", "NONE",
            "restart-strategy.type", "none");

    public static void main(String[] arguments) {
        try {
            serve(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
            System.exit(0);
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void serve(Path directory, int parallelism) throws Exception {
        MiniCluster cluster = new MiniCluster(new MiniClusterConfiguration.Builder()
                .setConfiguration(Configuration.fromMap(Map.of(
                        "rest.address", LOOPBACK,
                        "rest.bind-address", LOOPBACK,
                        "rest.bind-port", "0",
                        "jobmanager.bind-host", LOOPBACK,
                        "taskmanager.bind-host", LOOPBACK,
                        "taskmanager.host", LOOPBACK,
                        "taskmanager.memory.managed.size", "512m")))
                .setNumSlotsPerTaskManager(parallelism)
                .build());
        cluster.start();
        URI rest = cluster.getRestAddress().get();
        Configuration settings = Configuration.fromMap(JOB_SETTINGS);
        settings.setString("execution.target", "remote");
        settings.setString("rest.address", rest.getHost());
        settings.setString("rest.port", Integer.toString(rest.getPort()));
        settings.setString("parallelism.default", Integer.toString(parallelism));
        settings.setString("execution.checkpointing.dir", directory.toUri().toString());

        TableEnvironment tables = TableEnvironment.create(settings);
        JobID job = null;
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = in.readLine(); line != null; line = in.readLine()) {
            switch (line) {
                case "CHECKPOINT" -> cluster.triggerCheckpoint(job).get();
                case "CANCEL" -> {
                    cluster.cancelJob(job).get();
                    cluster.requestJobResult(job).get();
                    tables = TableEnvironment.create(settings);
                }
                default ->
                    job = tables.executeSql(line)
                            .getJobClient()
                            .map(client -> client.getJobID())
                            .orElse(job);
            }
            System.out.println("OK");
        }
    }
}
