package io.millrace.itest.tiers;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;

class DirectoryStoreIT extends ObjectStoreContract {

    @TempDir
    Path directory;

    @Override
    ObjectStore open(String prefix) throws IOException {
        return ObjectStores.open(directory.resolve(prefix).toString(), Map.of());
    }

    @Override
    ObjectStore openMissing() throws IOException {
        return open("missing");
    }
}
