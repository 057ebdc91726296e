package io.millrace.itest.tiers;

import io.millrace.itest.support.S3Server;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;

@Tag(Suite.COMPAT)
class SeaweedFsStoreIT extends S3StoreContract {

    @Override
    S3Server start(Path directory) throws IOException, InterruptedException {
        return S3Server.seaweedFs(directory);
    }
}
