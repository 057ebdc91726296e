package io.millrace.broker.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StoreAccessTest {

    @TempDir
    Path directory;

    private ObjectStore store;
    private StoreAccess access;
    private long now;

    @BeforeEach
    void openStore() throws IOException {
        store = ObjectStores.open(directory.toString(), Map.of());
    }

    @Test
    void aStoreThatIgnoresConditionsIsNotWrittenTo() {
        intercept((_, method, arguments) -> {
            if (method.getName().equals("compareAndSet")) {
                store.put((String) arguments[0], (byte[]) arguments[2]);
                return Optional.of("any");
            }
            return method.invoke(store, arguments);
        });

        for (; now < 2_000; now += 1_000) {
            assertThatThrownBy(access::check).hasMessageContaining("does not honor conditional writes");
        }

        assertThat(access.problem().orElseThrow()).contains("does not honor conditional writes");
    }

    @Test
    void aProbeThatHangsIsReportedBeforeItFails() throws IOException {
        List<Optional<String>> meanwhile = new ArrayList<>();
        intercept((_, method, arguments) -> {
            if (arguments != null && arguments[0].equals("checks/probe")) {
                now += 11_000;
                meanwhile.add(access.problem());
            }
            return method.invoke(store, arguments);
        });
        access.check();
        now += 5_000;

        access.probeIfDue(false);
        assertThat(meanwhile).isEmpty();
        access.probeIfDue(true);

        assertThat(meanwhile).containsExactly(Optional.of(store.url() + " has not answered for 11 s"));
        assertThat(access.problem()).isEmpty();
    }

    private void intercept(InvocationHandler handler) {
        Object proxy = Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, handler);
        access = new StoreAccess((ObjectStore) proxy, () -> false, () -> now);
    }
}
