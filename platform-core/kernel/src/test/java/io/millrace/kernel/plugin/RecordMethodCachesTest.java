package io.millrace.kernel.plugin;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.kernel.plugin.sample.Chain;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordMethodCachesTest {

    @TempDir
    private Path directory;

    @Test
    void aRemovedPluginThatComparedRecordsIsCollected() throws Exception {
        try (Platform platform = Platform.in(directory.resolve("data"))) {
            platform.plugins.install(
                    PluginJar.bundle("chains", "1.0.0").with(Chain.class).writeTo(directory.resolve("chains.jar")));
            compareRecords(platform);

            platform.plugins.remove("chains");

            RetiredLoaders retired = platform.plugins.retired();
            assertThat(retired.retiredInAll()).isOne();
            assertThat(Await.collected(() -> retired.unreclaimed().isEmpty())).isTrue();
        }
    }

    private static void compareRecords(Platform platform) throws Exception {
        Class<?> type = platform.pluginBundles().getFirst().loadClass(Chain.class.getName());
        Object one = type.getConstructor(type).newInstance((Object) null);
        Object other = type.getConstructor(type).newInstance((Object) null);
        assertThat(one).isEqualTo(other).hasSameHashCodeAs(other);
    }
}
