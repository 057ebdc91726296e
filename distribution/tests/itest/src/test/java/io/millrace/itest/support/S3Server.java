package io.millrace.itest.support;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.api.port.FreePort;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * MinIO or SeaweedFS on loopback, with one bucket. Clients get an explicit endpoint, region and keys, so that the SDK
 * looks up nothing elsewhere. A test is skipped if the server is not on the {@code PATH}.
 */
public final class S3Server implements AutoCloseable {

    public static final String BUCKET = "millrace";
    public static final String ACCESS_KEY = "test-access-key";
    public static final String SECRET_KEY = "test-secret-key-7f3a91";

    private static final String REGION = "us-east-1";
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    private final Process process;
    private final int port;

    private S3Server(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    public static S3Server minio(Path directory) throws IOException, InterruptedException {
        int port = FreePort.find();
        String data = Files.createDirectories(directory.resolve("minio")).toString();
        ProcessBuilder server = new ProcessBuilder(
                program("minio", "minio-server"),
                "server",
                "--certs-dir",
                data + "-certs",
                "--address",
                "127.0.0.1:" + port,
                data);
        server.environment().putAll(Map.of("MINIO_ROOT_USER", ACCESS_KEY, "MINIO_ROOT_PASSWORD", SECRET_KEY));
        server.environment().putAll(Map.of("MINIO_UPDATE", "off", "MINIO_BROWSER", "off"));
        return start(server, port, directory.resolve("minio.log"));
    }

    public static S3Server seaweedFs(Path directory) throws IOException, InterruptedException {
        Path data = Files.createDirectories(directory.resolve("seaweedfs"));
        Path identities = Files.writeString(data.resolve("s3.json"), """
                {"identities": [{"name": "test", "actions": ["Admin", "Read", "Write", "List"],
                                 "credentials": [{"accessKey": "%s", "secretKey": "%s"}]}]}
                """.formatted(ACCESS_KEY, SECRET_KEY));
        List<String> line = new ArrayList<>(List.of(program("weed", "seaweedfs"), "server", "-s3", "-ip=127.0.0.1"));
        line.addAll(List.of("-dir=" + data, "-s3.config=" + identities, "-s3.port.iceberg=0", "-volume.max=100"));
        line.addAll(List.of("-master.telemetry=false", "-master.volumeSizeLimitMB=256", "-master.peers=none"));
        line.addAll(List.of("-filer.localSocket=filer.sock", "-s3.localSocket=s3.sock"));
        int port = FreePort.find(8);
        int next = port;
        for (String part : List.of("s3", "master", "volume", "filer")) {
            line.addAll(List.of("-" + part + ".port=" + next++, "-" + part + ".port.grpc=" + next++));
        }
        return start(new ProcessBuilder(line).directory(data.toFile()), port, directory.resolve("seaweedfs.log"));
    }

    private static String program(String name, String condaPackage) {
        Optional<Path> found = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), name + " is not on the PATH; install conda-forge's package " + condaPackage);
        return found.orElseThrow().toString();
    }

    private static S3Server start(ProcessBuilder builder, int port, Path log) throws IOException, InterruptedException {
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        S3Server server = new S3Server(
                builder.redirectErrorStream(true).redirectOutput(log.toFile()).start(), port);
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            while (!server.createBucket(http)) {
                if (!server.process.isAlive() || System.nanoTime() - deadline > 0) {
                    server.close();
                    throw new IOException("the S3 server did not start:\n" + Files.readString(log));
                }
                Pause.aMoment();
            }
        }
        return server;
    }

    /** Millrace never creates buckets, so this signs its own request. */
    private boolean createBucket(HttpClient http) throws InterruptedException {
        String time = DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").format(ZonedDateTime.now(ZoneOffset.UTC));
        String scope = time.substring(0, 8) + "/" + REGION + "/s3/aws4_request";
        String headers = "host;x-amz-content-sha256;x-amz-date";
        try {
            String canonical = "PUT\n/%s\n\nhost:127.0.0.1:%d\nx-amz-content-sha256:%s\nx-amz-date:%s\n\n%s\n%3$s"
                    .formatted(BUCKET, port, sha256(""), time, headers);
            byte[] signature = ("AWS4" + SECRET_KEY).getBytes(UTF_8);
            for (String part : scope.split("/", -1)) {
                signature = hmac(signature, part);
            }
            signature = hmac(signature, String.join("\n", "AWS4-HMAC-SHA256", time, scope, sha256(canonical)));
            HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/" + BUCKET))
                    .timeout(TIMEOUT)
                    .header("x-amz-date", time)
                    .header("x-amz-content-sha256", sha256(""))
                    .header(
                            "Authorization",
                            "AWS4-HMAC-SHA256 Credential=%s/%s, SignedHeaders=%s, Signature=%s"
                                    .formatted(
                                            ACCESS_KEY,
                                            scope,
                                            headers,
                                            HexFormat.of().formatHex(signature)))
                    .PUT(HttpRequest.BodyPublishers.noBody())
                    .build();
            int status =
                    http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
            return status == 200 || status == 409;
        } catch (IOException _) {
            return false;
        } catch (GeneralSecurityException e) {
            throw new AssertionError(e);
        }
    }

    private static String sha256(String text) throws GeneralSecurityException {
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
    }

    private static byte[] hmac(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return mac.doFinal(text.getBytes(UTF_8));
    }

    public int port() {
        return port;
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    public static String url(String prefix) {
        return "s3://" + BUCKET + "/" + prefix;
    }

    /** Opens the store in the test's own process. */
    public ObjectStore open(String prefix) throws IOException {
        return ObjectStores.open(url(prefix), options(port));
    }

    /** @param port that of a server, or of a {@link FaultyS3} before it */
    public static Map<String, String> options(int port) {
        return Map.of(
                "endpoint", "http://127.0.0.1:" + port,
                "region", REGION,
                "access.key", ACCESS_KEY,
                "secret.key", SECRET_KEY);
    }

    /** Returns the options of {@code millrace start} that tier to the prefix. */
    public static List<String> nodeOptions(int port, String prefix) {
        List<String> line = new ArrayList<>(List.of("--set", "remote.storage.url=" + url(prefix)));
        options(port)
                .forEach((name, value) -> line.addAll(List.of("--set", "remote.storage.s3." + name + "=" + value)));
        return line;
    }

    /** Returns the environment for a command or node that uses the SDK's credential chain. */
    public static Map<String, String> environment(int port) {
        return Map.of(
                "AWS_ENDPOINT_URL", "http://127.0.0.1:" + port,
                "AWS_REGION", REGION,
                "AWS_ACCESS_KEY_ID", ACCESS_KEY,
                "AWS_SECRET_ACCESS_KEY", SECRET_KEY,
                "AWS_EC2_METADATA_DISABLED", "true");
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
