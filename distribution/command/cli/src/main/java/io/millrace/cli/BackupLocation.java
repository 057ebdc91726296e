package io.millrace.cli;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.objects.ObjectStores;
import io.millrace.backup.KeyFile;
import io.millrace.backup.Repository;
import io.millrace.cli.backup.RemoteLogs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Where a backup is, and its key. */
final class BackupLocation {

    private static final String FILE = "file://";

    @Parameters(
            paramLabel = "DIR|URL",
            description = "The backup's directory, or s3://bucket/prefix. S3 is configured by the AWS SDK's variables,"
                    + " such as AWS_REGION and AWS_ENDPOINT_URL.")
    private String url;

    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description = "A file with the passphrase of an encrypted backup.")
    private Path keyFile;

    @Option(
            names = "--remote-storage",
            paramLabel = "URL",
            description = "Where to read the remote segments of tiered topics, if not at the URL that the cluster had.")
    private String remoteStorage;

    boolean hasKey() {
        return keyFile != null;
    }

    boolean namesRemoteStorage() {
        return remoteStorage != null;
    }

    RemoteLogs remoteLogs(Repository backup) {
        return new RemoteLogs(backup, Optional.ofNullable(remoteStorage));
    }

    ObjectStore open() throws IOException {
        return ObjectStores.open(url, Map.of());
    }

    ObjectStore openExisting() throws IOException {
        ObjectStore store = open();
        Optional<Path> missing = directory(store).filter(directory -> !Files.isDirectory(directory));
        if (missing.isPresent()) {
            store.close();
            throw new IOException(missing.orElseThrow() + " does not contain a backup");
        }
        return store;
    }

    Repository repository(ObjectStore store) throws IOException {
        return new Repository(store, keyFile == null ? Optional.empty() : Optional.of(KeyFile.read(keyFile)));
    }

    static Optional<Path> directory(ObjectStore store) {
        return Optional.of(store.url())
                .filter(address -> address.startsWith(FILE))
                .map(address -> Path.of(address.substring(FILE.length())));
    }
}
