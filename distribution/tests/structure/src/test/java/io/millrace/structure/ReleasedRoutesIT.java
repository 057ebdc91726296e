package io.millrace.structure;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The REST routes, as a running node serves them. Every method is tried on every listed path and on every path that a
 * class of the product has as a constant. Resources that compare path segments one by one have no such constants; their
 * paths are in the permission table, which {@link RoutesTest} checks.
 */
class ReleasedRoutesIT {

    private static final List<String> METHODS = List.of("GET", "POST", "PUT", "PATCH", "DELETE");
    private static final Pattern PATH = Pattern.compile("(?:[A-Z]+ )?(/|(?:/(?:[\\w:-]+|\\*))+)");
    /** Stands for each star: valid as a name, as a number and as a SHA-256. */
    private static final String PLACEHOLDER = "0".repeat(64);
    /** Distinguishes a 404 for an unknown route from one for an unknown connector, topic, job and so on. */
    private static final Pattern NO_ROUTE = Pattern.compile("no resource at|HTTP 404 Not Found|unknown route");

    @Test
    void servedRoutesAreTheReleasedOnes(@TempDir Path directory) throws Exception {
        ReleasedList list = ReleasedList.of("routes");
        Set<String> paths = new TreeSet<>(paths(List.copyOf(list.lines())));
        Bundle.ALL.stream()
                .filter(type -> !type.getPackageName().equals(getClass().getPackageName()))
                .forEach(type -> paths.addAll(candidatePaths(type)));
        Set<String> served = new TreeSet<>();
        try (RunningNode node = RunningNode.start(directory)) {
            for (String path : paths) {
                for (String method : METHODS) {
                    if (isServed(node, method, path)) {
                        served.add(method + " " + path);
                    }
                }
            }
        }
        list.assertMatches(served);
    }

    /** Includes each constant appended to another that ends in a star, as a class may join them at run time. */
    private static Set<String> candidatePaths(JavaClass type) {
        List<String> constants = StringConstants.of(type);
        Set<String> candidates = new TreeSet<>(paths(constants));
        List<String> parts = constants.stream().filter(candidates::contains).toList();
        for (String prefix : parts) {
            if (prefix.endsWith("*")) {
                parts.stream()
                        .filter(suffix -> !suffix.equals("/") && !suffix.endsWith("*"))
                        .forEach(suffix -> candidates.add(prefix + suffix));
            }
        }
        return candidates;
    }

    private static List<String> paths(List<String> texts) {
        return texts.stream()
                .map(PATH::matcher)
                .filter(Matcher::matches)
                .map(match -> match.group(1))
                .toList();
    }

    private static boolean isServed(RunningNode node, String method, String path)
            throws IOException, InterruptedException {
        HttpResponse<String> response = node.send(method, path.replace("*", PLACEHOLDER), "");
        return switch (response.statusCode()) {
            case 405 -> false;
            case 404 -> path.contains("*") && !NO_ROUTE.matcher(response.body()).find();
            default -> true;
        };
    }
}
