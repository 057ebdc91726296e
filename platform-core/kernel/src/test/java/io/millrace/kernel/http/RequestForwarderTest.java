package io.millrace.kernel.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.launch.Framework;

/** Two nodes; node 2 is the leader for the role "painting". */
class RequestForwarderTest {

    private static final int MAX_BODY_BYTES = 1000;

    @TempDir
    Path temp;

    private final HttpClient client = HttpClient.newHttpClient();
    private final TestCluster cluster = new TestCluster();
    private final List<Framework> frameworks = new ArrayList<>();
    private final List<HttpListener> listeners = new ArrayList<>();

    @BeforeEach
    void start() throws Exception {
        for (int id = 1; id <= 2; id++) {
            Framework framework = new FrameworkFactory()
                    .newFramework(Map.of(
                            "org.osgi.framework.storage",
                            temp.resolve("cache" + id).toString()));
            framework.start();
            frameworks.add(framework);
            listeners.add(HttpListener.open(framework.getBundleContext(), "127.0.0.1:0", MAX_BODY_BYTES));
            framework.getBundleContext().registerService(HttpResource.class, new Painting(id), null);
            cluster.join(id, framework.getBundleContext());
            cluster.put(
                    PeerNodes.ADDRESSES,
                    Integer.toString(id),
                    listeners.getLast().address().getBytes(StandardCharsets.UTF_8));
        }
        cluster.setLeader("painting", 2);
    }

    @AfterEach
    void stop() throws Exception {
        client.shutdownNow();
        listeners.forEach(HttpListener::close);
        for (Framework framework : frameworks) {
            framework.stop();
            framework.waitForStop(TimeUnit.SECONDS.toMillis(10));
        }
    }

    /** Echoes the request. */
    private record Painting(int node) implements HttpResource {

        @Override
        public Set<String> paths() {
            return Set.of("pictures");
        }

        @Override
        public String duty() {
            return "painting";
        }

        @Override
        public HttpAnswer handle(HttpCall call) throws IOException {
            if (call.query().containsKey("missing")) {
                throw new HttpError(404, call.query().get("missing").getFirst());
            }
            try (InputStream body = call.body()) {
                String echo = "node " + node + ": " + call.method() + " " + call.path() + " " + call.query() + " "
                        + call.headers().get("content-type") + " "
                        + new String(body.readAllBytes(), StandardCharsets.UTF_8);
                return new HttpAnswer(
                        202,
                        Map.of("Content-Type", "text/x-echo", "Location", "/pictures/1"),
                        echo.getBytes(StandardCharsets.UTF_8));
            }
        }
    }

    private HttpRequest.Builder first(String target) {
        return HttpRequest.newBuilder(
                URI.create("http://" + listeners.getFirst().address() + target));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString(StandardCharsets.UTF_8));
    }

    @Test
    void requestsAreForwardedToTheLeader() throws Exception {
        HttpResponse<String> response = send(first("/pictures/a%2Fb?size=x%20y&size=2")
                .method("PATCH", BodyPublishers.ofString("grün"))
                .header("Content-Type", "text/x-colour"));
        assertThat(response.body()).isEqualTo("node 2: PATCH [pictures, a/b] {size=[x y, 2]} text/x-colour grün");
        assertThat(response.statusCode()).isEqualTo(202);
        assertThat(response.headers().firstValue("content-type")).hasValue("text/x-echo");
        assertThat(response.headers().firstValue("location")).hasValue("/pictures/1");
        assertThat(response.headers().allValues("date")).hasSize(1);
        assertThat(send(first("/pictures")).body()).startsWith("node 2: GET [pictures]");
        assertThat(send(first("/pictures").method("HEAD", BodyPublishers.noBody()))
                        .statusCode())
                .isEqualTo(202);
        cluster.setLeader("painting", 1);
        assertThat(send(first("/pictures")).body()).startsWith("node 1: ");
    }

    @Test
    void aChunkedBodyIsStreamedAndAnOversizedOneIsRejectedByTheFirstNode() throws Exception {
        byte[] full = new byte[MAX_BODY_BYTES];
        assertThat(send(first("/pictures").POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(full))))
                        .statusCode())
                .isEqualTo(202);
        byte[] large = new byte[MAX_BODY_BYTES + 1];
        assertThat(send(first("/pictures").POST(BodyPublishers.ofByteArray(large)))
                        .statusCode())
                .isEqualTo(413);
        assertThat(send(first("/pictures").POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(large))))
                        .statusCode())
                .isEqualTo(413);
    }

    @Test
    void crossOriginRequestsAreDeniedByTheFirstNode() throws Exception {
        assertThat(send(first("/pictures").header("Origin", "http://evil.example"))
                        .statusCode())
                .isEqualTo(403);
        assertThat(send(first("/pictures")
                                .header(
                                        "Origin",
                                        "http://" + listeners.getFirst().address()))
                        .statusCode())
                .isEqualTo(202);
    }

    @Test
    void anUnavailableLeaderIsReportedWithTheFix() throws Exception {
        cluster.setLeader("painting", 1);
        cluster.setLive(1, false);
        assertUnavailable(
                send(first("/pictures")),
                "node 1 (node1:9092) is the leader for 'painting' but cannot reach the other nodes",
                "start the nodes");
        cluster.setLive(1, true);
        cluster.setLeader("painting", 2);
        listeners.getLast().close();
        assertUnavailable(
                send(first("/pictures")),
                "node 2 (node2:9092) is unreachable at " + listeners.getLast().address(),
                "try again");
    }

    /** The messages are those of the releases with data formats 3 and 2. */
    @ParameterizedTest
    @ValueSource(strings = {"no resource at /pictures/1", "nothing is served at /pictures/1"})
    void aLeaderThatHasWithdrawnItsRoutesIsUnavailable(String message) throws Exception {
        assertUnavailable(notFoundOnLeader(message), "node 2 (node2:9092)", "is stopping");
    }

    @Test
    void aMissingObjectIsStillNotFound() throws Exception {
        assertThat(notFoundOnLeader("Picture no resource at /pictures/1 not found")
                        .statusCode())
                .isEqualTo(404);
    }

    private HttpResponse<String> notFoundOnLeader(String message) throws IOException, InterruptedException {
        return send(first("/pictures/1?missing=" + message.replace(" ", "%20")));
    }

    @Test
    void aRequestIsForwardedOnlyOnce() throws Exception {
        HttpResponse<String> second = send(first("/pictures").header("Millrace-Node", "test-cluster/1"));
        assertUnavailable(
                second, "node 1 received a forwarded request", "the leader is node 2 (node2:9092)", "try again");
    }

    @Test
    void anAddressThatPointsToTheWrongNodeIsReported() throws Exception {
        cluster.put(PeerNodes.ADDRESSES, "2", listeners.getFirst().address().getBytes(StandardCharsets.UTF_8));
        assertUnavailable(
                send(first("/pictures")),
                "this request is for node 2 of its cluster but reached node 1",
                "http.listen");
    }

    private static void assertUnavailable(HttpResponse<String> response, String... parts) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(503);
        assertThat(response.body()).contains(parts);
    }
}
