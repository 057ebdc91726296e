package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.Connection;
import com.rabbitmq.client.ConnectionFactory;
import com.rabbitmq.client.MessageProperties;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A RabbitMQ node on loopback, in processes of its own, with quorum queues. */
final class RabbitPeer implements AutoCloseable {

    /** As many as a share consumer fetches at a time. */
    private static final int PREFETCH = 500;

    private final ConnectionFactory factory = new ConnectionFactory();
    private final List<Process> processes = new ArrayList<>();

    /** @param root where Debian's packages of RabbitMQ and Erlang are installed or extracted */
    void start(Path root, Path directory) throws Exception {
        int port = Millrace.freePort();
        String portMapper = Integer.toString(Millrace.freePort());
        Path erlang = root.resolve("usr/lib/erlang");
        Files.createDirectories(directory);
        Files.writeString(
                directory.resolve("rabbitmq.conf"),
                "listeners.tcp.1 = 127.0.0.1:" + port + "\ndistribution.listener.interface = 127.0.0.1\n");
        Path binaries = only(erlang, "erts-").resolve("bin");
        // Debian's erl script has its installation directory built in.
        Files.createSymbolicLink(directory.resolve("erl"), binaries.resolve("erlexec"));
        Map<String, String> environment = Map.ofEntries(
                Map.entry("PATH", directory + ":" + System.getenv("PATH")),
                Map.entry("HOME", directory.toString()),
                Map.entry("ROOTDIR", erlang.toString()),
                Map.entry("BINDIR", binaries.toString()),
                Map.entry("EMU", "beam"),
                Map.entry("PROGNAME", "erl"),
                Map.entry("ERL_EPMD_ADDRESS", "127.0.0.1"),
                Map.entry("ERL_EPMD_PORT", portMapper),
                Map.entry("RABBITMQ_NODENAME", "measured@localhost"),
                Map.entry("RABBITMQ_DIST_PORT", Integer.toString(Millrace.freePort())),
                Map.entry(
                        "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                        "-start_epmd false -kernel inet_dist_use_interface {127,0,0,1}"),
                Map.entry(
                        "RABBITMQ_CONFIG_FILE",
                        directory.resolve("rabbitmq.conf").toString()),
                Map.entry("RABBITMQ_MNESIA_BASE", directory.resolve("data").toString()),
                Map.entry("RABBITMQ_LOG_BASE", directory.resolve("log").toString()),
                Map.entry(
                        "RABBITMQ_ENABLED_PLUGINS_FILE",
                        directory.resolve("plugins").toString()));
        Path output = directory.resolve("rabbitmq.out");
        run(List.of(binaries.resolve("epmd").toString()), environment, output);
        run(
                List.of(only(root.resolve("usr/lib/rabbitmq/lib"), "rabbitmq_server-")
                        .resolve("sbin/rabbitmq-server")
                        .toString()),
                environment,
                output);
        factory.setHost("127.0.0.1");
        factory.setPort(port);
        while (!accepts()) {
            assertThat(processes.getLast().isAlive())
                    .as("RabbitMQ runs: %s", Files.readString(output))
                    .isTrue();
            Pause.aMoment();
        }
    }

    private static Path only(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private void run(List<String> command, Map<String, String> environment, Path output) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()));
        builder.environment().putAll(environment);
        processes.add(builder.start());
    }

    private boolean accepts() {
        try (Connection _ = factory.newConnection()) {
            return true;
        } catch (IOException | TimeoutException _) {
            return false;
        }
    }

    MeasuredQueue open(String name, int members, Consumer<byte[]> receiver) throws Exception {
        List<Connection> connections = new ArrayList<>(List.of(factory.newConnection()));
        Channel publisher = connections.getFirst().createChannel();
        publisher.queueDeclare(name, true, false, false, Map.of("x-queue-type", "quorum"));
        publisher.confirmSelect();
        for (int i = 0; i < members; i++) {
            connections.add(factory.newConnection());
            Channel member = connections.getLast().createChannel();
            member.basicQos(PREFETCH);
            member.basicConsume(
                    name,
                    false,
                    (_, delivery) -> {
                        receiver.accept(delivery.getBody());
                        if (delivery.getEnvelope().getDeliveryTag() % (PREFETCH / 5) == 0) {
                            member.basicAck(delivery.getEnvelope().getDeliveryTag(), true);
                        }
                    },
                    _ -> {});
        }
        return new MeasuredQueue() {
            @Override
            public void send(byte[] value) throws IOException {
                publisher.basicPublish("", name, MessageProperties.MINIMAL_PERSISTENT_BASIC, value);
            }

            @Override
            public void flush() throws IOException, InterruptedException {
                publisher.waitForConfirmsOrDie();
            }

            @Override
            public void close() throws IOException {
                for (Connection connection : connections) {
                    connection.close();
                }
            }
        };
    }

    @Override
    public void close() throws InterruptedException {
        for (Process process : processes.reversed()) {
            process.descendants().toList().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly().waitFor();
        }
    }
}
