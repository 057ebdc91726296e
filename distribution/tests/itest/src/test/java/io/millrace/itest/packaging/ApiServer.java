package io.millrace.itest.packaging;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** Kubernetes' API server on loopback, without machines. It validates and stores objects, but runs no pod. */
final class ApiServer implements AutoCloseable {

    private static final String KUBECONFIG = """
        apiVersion: v1
        kind: Config
        current-context: test
        contexts: [{name: test, context: {cluster: test, user: test, namespace: %s}}]
        clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", insecure-skip-tls-verify: true}}]
        users: [{name: test, user: {token: test}}]
        """;

    private final Path directory;
    private final List<Process> processes = new ArrayList<>();

    ApiServer(Path parent) throws IOException {
        directory = Files.createDirectory(parent.resolve("kubernetes"));
    }

    void start() throws IOException, InterruptedException, GeneralSecurityException {
        KeyPairGenerator keys = KeyPairGenerator.getInstance("RSA");
        keys.initialize(2048);
        String key = Base64.getMimeEncoder()
                .encodeToString(keys.generateKeyPair().getPrivate().getEncoded());
        Files.writeString(
                directory.resolve("key"), "-----BEGIN PRIVATE KEY-----\n" + key + "\n-----END PRIVATE KEY-----\n");
        Files.writeString(directory.resolve("tokens"), "test,test,1,system:masters\n");
        int port = Millrace.freePort();
        Files.writeString(directory.resolve("config"), KUBECONFIG.formatted(HelmRelease.NAMESPACE, port));
        String etcd = "http://127.0.0.1:" + Millrace.freePort();
        fork("etcd --listen-client-urls=" + etcd + " --advertise-client-urls=" + etcd
                + " --listen-peer-urls=http://127.0.0.1:" + Millrace.freePort());
        fork("kube-apiserver --etcd-servers=" + etcd + " --secure-port=" + port
                + " --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --endpoint-reconciler-type=none"
                + " --cert-dir=. --token-auth-file=tokens --service-cluster-ip-range=192.0.2.0/24"
                + " --service-account-issuer=test --service-account-key-file=key"
                + " --service-account-signing-key-file=key");
        while (run("kubectl get --raw /readyz").exitCode() != 0) {
            if (!processes.stream().allMatch(Process::isAlive)) {
                throw new AssertionError(Files.readString(directory.resolve("output")));
            }
            Pause.aMoment();
        }
    }

    private void fork(String command) throws IOException {
        processes.add(new ProcessBuilder(command.split(" ", -1))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        directory.resolve("output").toFile()))
                .start());
    }

    /** Runs {@code helm} or {@code kubectl} against this server. */
    Result run(String command) throws IOException, InterruptedException {
        return Result.of(
                Duration.ofMinutes(2),
                List.of(command.split(" ", -1)),
                Map.of(
                        "KUBECONFIG", directory.resolve("config").toString(),
                        "KUBECACHEDIR", directory.resolve("cache").toString()));
    }

    /** Installs or upgrades the release. @param values as for {@code --set} */
    Result upgrade(Path chart, String values) throws IOException, InterruptedException {
        return run("helm upgrade --install --create-namespace --reuse-values millrace " + chart + " --set " + values);
    }

    @Override
    public void close() throws InterruptedException {
        for (Process process : processes.reversed()) {
            process.destroyForcibly().waitFor();
        }
    }
}
