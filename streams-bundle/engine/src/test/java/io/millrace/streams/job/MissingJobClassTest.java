package io.millrace.streams.job;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.plugin.Plugin;
import java.util.List;
import org.junit.jupiter.api.Test;

class MissingJobClassTest {

    private static final List<Plugin> PLUGINS =
            List.of(new ClassPath("tests", "1.0.0", MissingJobClassTest.class.getClassLoader()));

    /** The test's class path as a plugin. */
    private record ClassPath(String name, String version, ClassLoader classLoader) implements Plugin {

        @Override
        public List<String> providers(String serviceType) {
            return List.of();
        }
    }

    @Test
    void aClassThatIsInstalledButIsNoJobIsNamedWithWhatItLacks() {
        assertThat(MissingJobClass.describe(ClassPath.class.getName(), PLUGINS))
                .startsWith("plugin tests has the class " + ClassPath.class.getName() + ", but it is not a job")
                .contains("Supplier<Topology>");
    }

    @Test
    void anUnknownClassIsAwaited() {
        assertThat(MissingJobClass.describe("com.example.Later", PLUGINS))
                .isEqualTo("waits for a plugin that provides the job com.example.Later");
    }
}
