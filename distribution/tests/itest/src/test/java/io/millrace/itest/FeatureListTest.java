package io.millrace.itest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;

import io.millrace.testing.TestSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.platform.engine.discovery.ClassNameFilter;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Checks {@code .ci/features.txt} against the tests that JUnit finds with the tags of the two tiers. */
class FeatureListTest {

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath().normalize();
    private static final String PACKAGE = FeatureListTest.class.getPackageName();

    private static List<Feature> features;

    @BeforeAll
    static void readList() throws IOException {
        features = Feature.parse(Files.readAllLines(PROJECT.resolve(".ci/features.txt")));
    }

    @Test
    void everyListedTestRunsInATier() {
        List<String> inTiers = discover(System.getProperty("millrace.tiers")).stream()
                .map(test -> test.getJavaClass().getSimpleName() + "#" + test.getMethodName())
                .toList();
        assertThat(features)
                .allSatisfy(feature ->
                        assertThat(feature.tests()).as(feature.name()).isNotEmpty())
                .flatExtracting(Feature::tests)
                .filteredOn(test -> !inTiers.contains(test))
                .as("tests in .ci/features.txt that CI does not run; correct the name, or add @Tag(Suite.E2E)")
                .isEmpty();
    }

    @Test
    void everyPackageOfIntegrationTestsIsAFeature() {
        assertThat(features)
                .extracting(feature -> PACKAGE + "." + feature.name())
                .as("features in .ci/features.txt")
                .containsExactlyInAnyOrderElementsOf(discover("any() | none()").stream()
                        .map(test -> test.getJavaClass().getPackageName())
                        .distinct()
                        .toList());
    }

    @Test
    void everySelectorMatchesATestClass() throws IOException {
        List<String> sources = TestSources.of(PROJECT).stream()
                .map(Path::toString)
                .filter(source -> source.matches(".*(Test|IT)\\.java"))
                .toList();
        assertThat(features)
                .flatExtracting(Feature::selectors)
                .filteredOn(selector -> sources.stream().noneMatch(source -> selects(selector, source)))
                .as("selectors in .ci/features.txt that match no test class")
                .isEmpty();
    }

    private static boolean selects(String selector, String source) {
        return Character.isUpperCase(selector.charAt(0))
                ? source.startsWith(selector, source.lastIndexOf('/') + 1)
                : source.contains("/java/io/millrace/" + selector.replace('.', '/') + "/");
    }

    private static List<MethodSource> discover(String tags) {
        LauncherConfig withoutReports = LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .build();
        TestPlan plan = LauncherFactory.create(withoutReports)
                .discover(LauncherDiscoveryRequestBuilder.request()
                        .selectors(selectPackage(PACKAGE))
                        .filters(ClassNameFilter.includeClassNamePatterns(".*IT"), TagFilter.includeTags(tags))
                        .build());
        return plan.getRoots().stream()
                .flatMap(root -> plan.getDescendants(root).stream())
                .flatMap(test -> test.getSource().stream())
                .filter(MethodSource.class::isInstance)
                .map(MethodSource.class::cast)
                .toList();
    }
}
