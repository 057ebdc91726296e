package io.millrace.backup;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Everything that a generation consists of.
 *
 * @param pages the objects in which the manifest is stored
 */
record Contents(Manifest manifest, List<Blob> pages) {

    Stream<Blob> blobs() {
        return Stream.concat(pages.stream(), manifest.blobs());
    }

    Set<String> keys() {
        Set<String> keys = new HashSet<>();
        blobs().forEach(blob -> keys.add(blob.key()));
        manifest.logs().forEach(log -> log.chunks().forEach(chunk -> keys.add(chunk.key())));
        return keys;
    }
}
