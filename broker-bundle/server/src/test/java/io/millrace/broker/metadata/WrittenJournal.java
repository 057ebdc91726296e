package io.millrace.broker.metadata;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A metadata journal as a node finds it when it starts. */
public final class WrittenJournal {

    private WrittenJournal() {
    }

    public static void write(Path file, List<MetadataRecord> records) throws IOException {
        try (FileJournal journal = FileJournal.open(file)) {
            journal.replay();
            journal.append(records);
        }
    }
}
