package io.millrace.broker.metadata;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Writes a metadata journal for a node to find at startup. */
public final class WrittenJournal {

    private WrittenJournal() {}

    public static void write(Path file, List<MetadataRecord> records) throws IOException {
        try (FileJournal journal = FileJournal.open(file)) {
            journal.replay();
            journal.append(records);
        }
    }
}
