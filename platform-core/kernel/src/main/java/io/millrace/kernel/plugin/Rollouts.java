package io.millrace.kernel.plugin;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.plugin.PluginException;
import io.millrace.kernel.plugin.RollingUpdate.Report;
import io.millrace.kernel.plugin.RollingUpdate.Status;
import io.millrace.kernel.plugin.SharedPlugin.Rollout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Takes this node's steps in {@linkplain RollingUpdate rolling updates}, whose reports are replicated values. */
final class Rollouts {

    /** Values {@code ROLLOUT STATUS REASON}, by {@code PLUGIN/NODE}. */
    private static final String REPORTS = "plugin-rollout";
    /** By node id. A node of an earlier release has none, and applies every change at once. */
    private static final String PARTICIPANTS = "plugin-rollout-support";

    /** Updates the plugin on this node. */
    interface Update {
        void run() throws PluginException, IOException, InterruptedException;
    }

    /** The id of the rollout in which this process has claimed its turn, by plugin. Only for {@link #advance}. */
    private final Map<String, String> claims = new HashMap<>();

    static void announceSupport(Cluster cluster, int self) {
        if (self >= 0 && !cluster.values(PARTICIPANTS).containsKey(Integer.toString(self))) {
            cluster.put(PARTICIPANTS, Integer.toString(self), new byte[] {1});
        }
    }

    static boolean isSupported(Cluster cluster) {
        Set<String> participants = cluster.values(PARTICIPANTS).keySet();
        return live(cluster).stream().allMatch(node -> participants.contains(node.toString()));
    }

    private static Set<Integer> live(Cluster cluster) {
        return cluster.nodes().stream()
                .filter(ClusterNode::live)
                .map(ClusterNode::id)
                .collect(Collectors.toSet());
    }

    static RollingUpdate read(Cluster cluster, String plugin, Rollout rollout) {
        SortedMap<Integer, Report> reports = new TreeMap<>(Map.of(rollout.origin(), Report.of(Status.UPDATED)));
        cluster.values(REPORTS).forEach((name, value) -> {
            String[] fields = new String(value, StandardCharsets.UTF_8).split(" ", 3);
            if (name.startsWith(plugin + "/") && fields[0].equals(rollout.id())) {
                reports.put(
                        Integer.valueOf(name.substring(plugin.length() + 1)),
                        new Report(Status.valueOf(fields[1]), fields[2]));
            }
        });
        return new RollingUpdate(live(cluster), reports);
    }

    /**
     * Takes all steps that need no other node. For one thread at a time.
     *
     * @return the state that the plugin is to have on this node; empty while the update is under way
     * @throws RuntimeException if a report cannot be published
     */
    Optional<SharedPlugin> advance(Cluster cluster, int self, String plugin, SharedPlugin desired, Update update)
            throws InterruptedException {
        Rollout rollout = desired.rollout();
        while (true) {
            RollingUpdate state = read(cluster, plugin, rollout);
            boolean hasClaimed = rollout.id().equals(claims.get(plugin));
            Report report;
            switch (state.next(self, hasClaimed)) {
                case USE_NEW_VERSION -> {
                    return Optional.of(desired);
                }
                case USE_PREVIOUS_VERSION -> {
                    return Optional.of(rollout.previous());
                }
                case CLAIM -> {
                    claims.put(plugin, rollout.id());
                    report = Report.of(Status.UPDATING);
                }
                case WITHDRAW -> report = null;
                case UPDATE -> report = attempt(self, update);
                case ABORT ->
                    report = new Report(
                            Status.FAILED,
                            "node " + state.interrupted(self, hasClaimed).orElseThrow()
                                    + " went down during its update");
                case COMPLETE -> report = Report.of(Status.COMPLETED);
                default -> {
                    return Optional.empty();
                }
            }
            cluster.put(REPORTS, plugin + "/" + self, encode(rollout, report));
        }
    }

    private static Report attempt(int self, Update update) throws InterruptedException {
        try {
            update.run();
            return Report.of(Status.UPDATED);
        } catch (PluginException | IOException e) {
            return new Report(
                    Status.FAILED, "it failed on node " + self + ": " + Objects.toString(e.getMessage(), e.toString()));
        }
    }

    private static byte[] encode(Rollout rollout, Report report) {
        return report == null
                ? null
                : (rollout.id() + " " + report.status() + " " + report.reason()).getBytes(StandardCharsets.UTF_8);
    }
}
