package io.millrace.structure;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import io.millrace.kernel.access.RoutePermissions;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every REST route has an entry in {@link RoutePermissions}. A route without one is restricted to administrators. */
class RoutesTest {

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath().normalize();
    private static final Pattern CONNECT_ROUTE =
            Pattern.compile("routes\\.(?:on|taking)\\(\"([A-Z]+)\", (CONNECTOR)?(?: \\+ )?(?:\"([^\"]*)\")?");
    private static final Pattern SEGMENT = Pattern.compile("(?:case|equals\\()\\s*\"([a-z-]+)\"");

    @Test
    void everyConnectRouteHasAPermission() throws IOException {
        Set<String> known = RoutePermissions.all().stream()
                .map(route -> route.method() + " " + route.path())
                .collect(Collectors.toSet());
        Set<String> served = new TreeSet<>();
        try (Stream<Path> files =
                Files.list(PROJECT.resolve("connect-bundles/runtime/src/main/java/io/millrace/connect/rest"))) {
            for (Path file : files.toList()) {
                CONNECT_ROUTE
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(found ->
                                served.add(found.group(1) + " " + (found.group(2) == null ? "" : "/connectors/*")
                                        + (found.group(3) == null ? "" : found.group(3))));
            }
        }
        assertThat(served).hasSizeGreaterThan(30).isSubsetOf(known);
    }

    /** These resources declare no routes, so the test finds the path segments that they compare a request against. */
    @ParameterizedTest
    @CsvSource({
        "platform-core/kernel/src/main/java/io/millrace/kernel/status/PluginsResource.java, /plugins",
        "streams-bundle/engine/src/main/java/io/millrace/streams/job/JobsResource.java, /jobs"
    })
    void everyPathOfOtherResourcesHasAPermission(String file, String prefix) throws IOException {
        Set<String> known = RoutePermissions.all().stream()
                .map(RoutePermissions.Route::path)
                .filter(path -> path.startsWith(prefix))
                .flatMap(path -> Stream.of(path.split("/")))
                .collect(Collectors.toSet());
        Set<String> compared = SEGMENT.matcher(Files.readString(PROJECT.resolve(file)))
                .results()
                .map(found -> found.group(1))
                .collect(Collectors.toSet());
        compared.remove("mermaid");
        assertThat(compared).isNotEmpty().isSubsetOf(known);
    }

    @Test
    void thereAreNoOtherResources() {
        Set<String> resources = Bundle.ALL.stream()
                .filter(type -> !type.isInterface()
                        && type.getAllRawInterfaces().stream()
                                .anyMatch(implemented ->
                                        implemented.getName().equals("io.millrace.api.http.HttpResource")))
                .map(JavaClass::getSimpleName)
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(resources)
                .as("REST resources; add permissions for the routes of a new one, and list it here")
                .containsExactly(
                        "BackupResource",
                        "ClusterJobsResource",
                        "ClusterResource",
                        "ConnectRest",
                        "Doorkeeper",
                        "LazyRegistry",
                        "LazyResource",
                        "MetricsResource",
                        "NodeRest",
                        "PageData",
                        "PageFiles",
                        "PerCallerResource",
                        "PluginsResource",
                        "ProbesResource",
                        "RestProxy",
                        "SessionResource",
                        "SqlResource",
                        "StatusResource",
                        "UsersResource",
                        "WaitingResource");
    }

    @Test
    void theSecurityPageListsEveryPermission() {
        Map<String, String> words = Map.of(
                "VIEW",
                "`Describe`",
                "VIEW_CONFIGS",
                "`DescribeConfigs`",
                "OPERATE",
                "`AlterConfigs`",
                "ADMINISTER",
                "`Alter`",
                "NONE",
                "none",
                "AUTHENTICATED",
                "any ");
        String page = read(PROJECT.resolve("docs/security.md"));
        assertThat(Stream.of(RoutePermissions.Permission.values()).map(Enum::name))
                .allSatisfy(permission -> assertThat(page).contains("| " + words.get(permission)));
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
