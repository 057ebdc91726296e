package io.millrace.kernel.plugin;

import io.millrace.api.cluster.ClusterNode;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.plugin.SharedPlugin.Build;
import java.io.IOException;
import java.io.OutputStream;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Fetches plugin files from the local store or from another node. */
final class PluginFileFetcher {

    private static final Duration CHUNK_TIMEOUT = Duration.ofSeconds(30);

    private final PluginStore store;
    private final PeerNodes peers;

    PluginFileFetcher(PluginStore store, PeerNodes peers) {
        this.store = store;
        this.peers = peers;
    }

    /**
     * @param directory the target directory, which this method creates
     * @throws IOException if no live node has the file; the message lists the nodes
     */
    Path get(Build build, Path directory) throws IOException, InterruptedException {
        Path file =
                Files.createDirectories(directory).resolve(Path.of(build.file()).getFileName());
        Optional<Path> local = store.content(build.content());
        if (local.isPresent()) {
            return Files.copy(local.get(), file);
        }
        List<String> reasons = new ArrayList<>();
        for (ClusterNode node : peers.others()) {
            try {
                fetch(node, build, file);
                return file;
            } catch (IOException e) {
                reasons.add(e.getMessage());
            }
        }
        throw new IOException("cannot download the file of version " + build.version() + ": "
                + (reasons.isEmpty() ? "no other node is live" : String.join("; ", reasons)));
    }

    private void fetch(ClusterNode node, Build build, Path file) throws IOException, InterruptedException {
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long from = 0; from < build.size(); ) {
                String target = "/plugins/files/" + build.content() + "?from=" + from;
                HttpResponse<byte[]> chunk =
                        peers.call(node, "GET", target, Map.of(), BodyPublishers.noBody(), CHUNK_TIMEOUT);
                if (chunk.statusCode() != 200 || chunk.body().length == 0) {
                    throw new IOException(PeerNodes.name(node) + " does not have it");
                }
                out.write(chunk.body());
                from += chunk.body().length;
            }
        }
        String sha256 = StagedPlugin.sha256(file);
        if (!sha256.equals(build.content())) {
            throw new IOException(
                    PeerNodes.name(node) + " sent a file with SHA-256 " + sha256 + ", expected " + build.content());
        }
    }
}
