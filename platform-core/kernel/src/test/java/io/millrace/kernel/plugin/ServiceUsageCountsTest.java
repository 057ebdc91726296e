package io.millrace.kernel.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kernel.plugin.sample.Greeting;
import java.lang.ref.WeakReference;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceReference;

class ServiceUsageCountsTest {

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplacedBundleThatUsedAServiceIsCollected(boolean releasesTheService) throws Exception {
        try (Platform platform = Platform.in(directory.resolve("data"))) {
            ServiceReference<?> service =
                    platform.register(new RecordingHost("connect")).getReference();
            platform.plugins.install(greeter("1.0.0"));
            WeakReference<Bundle> first = use(platform.pluginBundles().getFirst(), service, releasesTheService);

            // Twice, because the framework's threads may keep their last request.
            platform.plugins.update("greeter", greeter("1.1.0"));
            platform.plugins.update("greeter", greeter("1.2.0"));

            assertThat(Await.collected(() -> first.refersTo(null))).isTrue();
            assertThat(service.getUsingBundles())
                    .as("the kernel still uses the service")
                    .hasSize(1);
        }
    }

    private static WeakReference<Bundle> use(Bundle bundle, ServiceReference<?> service, boolean release) {
        assertThat(bundle.getBundleContext().getService(service)).isNotNull();
        if (release) {
            bundle.getBundleContext().ungetService(service);
        }
        return new WeakReference<>(bundle);
    }

    private Path greeter(String version) {
        return PluginJar.bundle("greeter", version)
                .provides(Supplier.class, Greeting.class)
                .writeTo(directory.resolve("greeter-" + version + ".jar"));
    }
}
