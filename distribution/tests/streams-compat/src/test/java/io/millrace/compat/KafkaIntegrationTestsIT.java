package io.millrace.compat;

import io.millrace.testing.Suite;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs Kafka's integration tests inside a node, as a program under {@code millrace job run}. The node replaces their
 * cluster, and each of their {@code KafkaStreams} objects runs on Millrace's engine.
 */
@Tag(Suite.COMPAT)
@Timeout(3_600)
class KafkaIntegrationTestsIT {

    @TempDir
    private Path directory;

    @Test
    void aNodePassesTheTestsThatUseACluster() throws Exception {
        KafkaTestJars jars = new KafkaTestJars();
        Expectations expectations = new Expectations("cluster");
        Path classes = directory.resolve("classes");
        try (URLClassLoader loader = jars.loader()) {
            Rewriter rewriter = new Rewriter(loader, classes);
            rewriter.replaceCluster();
            rewriter.observeKafkaStreams(jars.integrationClasses());
        }
        Path program = directory.resolve("kafka-tests-1.0.0.jar");
        jars.writeProgram(classes, program);

        try (Node node = new Node(directory, expectations.log())) {
            List<String> arguments = new ArrayList<>(List.of(node.bootstrapServers(), node.restUrl()));
            arguments.addAll(expectations.runnerArguments(jars.testsThatUse(Rewriter.CLUSTER)));
            node.runJob(program, NodeHooks.JOB, NodeHooks.class, arguments);
            node.awaitFile(expectations.results(), NodeHooks.JOB);
        }
        expectations.verify();
    }
}
