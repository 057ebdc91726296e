package io.millrace.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One self-signed certificate for 127.0.0.1, which both systems of a comparison use. */
record ComparedTls(Path keyStore) {

    private static final String PASSWORD = "comparison";

    static ComparedTls create(Path directory) throws IOException, InterruptedException {
        Path keyStore = directory.resolve("node.p12");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-genkeypair -keyalg EC -dname CN=node -ext san=ip:127.0.0.1".split(" ")));
        command.addAll(List.of("-storepass", PASSWORD, "-keystore", keyStore.toString()));
        Result created = Result.of(Duration.ofMinutes(1), command, Map.of());
        assertThat(created.exitCode()).as(created.output()).isZero();
        return new ComparedTls(keyStore);
    }

    Map<String, String> millrace() {
        return settings("listen.protocol", "SSL");
    }

    Map<String, String> kafka() {
        return settings("listener.security.protocol.map", "CONTROLLER:PLAINTEXT,PLAINTEXT:SSL");
    }

    Map<String, String> client() {
        return settings("security.protocol", "SSL");
    }

    private Map<String, String> settings(String protocolKey, String protocol) {
        String file = keyStore.toString();
        return Map.ofEntries(
                Map.entry(protocolKey, protocol),
                Map.entry("ssl.keystore.location", file),
                Map.entry("ssl.keystore.password", PASSWORD),
                Map.entry("ssl.truststore.location", file),
                Map.entry("ssl.truststore.password", PASSWORD));
    }
}
