package io.millrace.kernel.plugin;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Decides a node's next step in the rolling update of a plugin. There is no coordinator that could fail: each node
 * writes only its own report, and all derive the same outcome from the reports. Pure.
 *
 * @param live the ids of the live nodes
 * @param reports by node id
 */
record RollingUpdate(Set<Integer> live, SortedMap<Integer, Report> reports) {

    /** The names are stored in the cluster. */
    enum Status {
        UPDATING,
        UPDATED,
        /** The update is rolled back on all nodes. */
        FAILED,
        /** All nodes that were live have been updated. A node that fails later no longer rolls the others back. */
        COMPLETED
    }

    /** @param reason why the update failed; otherwise empty */
    record Report(Status status, String reason) {

        static Report of(Status status) {
            return new Report(status, "");
        }
    }

    enum Step {
        WAIT,
        /** Report {@link Status#UPDATING}. */
        CLAIM,
        /** Delete the report, because another node has claimed its turn at the same time. */
        WITHDRAW,
        /** Update the plugin behind its health gate, and report the result. */
        UPDATE,
        /** Report {@link Status#FAILED} for the {@linkplain #interrupted interrupted} node. */
        ABORT,
        /** Report {@link Status#COMPLETED}. */
        COMPLETE,
        USE_NEW_VERSION,
        USE_PREVIOUS_VERSION
    }

    RollingUpdate {
        live = new TreeSet<>(live);
        reports = new TreeMap<>(reports);
    }

    /** Returns why the update was rolled back, if it was. */
    Optional<String> failure() {
        return reports.values().stream()
                .filter(report -> report.status == Status.FAILED)
                .map(Report::reason)
                .findFirst();
    }

    boolean isCompleted() {
        return failure().isEmpty() && reports.containsValue(Report.of(Status.COMPLETED));
    }

    boolean isOver() {
        return failure().isPresent() || isCompleted();
    }

    boolean isUpdated(int node) {
        return has(node, Status.UPDATED) || has(node, Status.COMPLETED);
    }

    /** @param hasClaimed whether this process wrote the node's claim; if an earlier one did, it died while updating */
    Step next(int self, boolean hasClaimed) {
        if (isOver()) {
            return isCompleted() ? Step.USE_NEW_VERSION : Step.USE_PREVIOUS_VERSION;
        }
        if (!live.contains(self)) {
            return Step.WAIT;
        }
        if (interrupted(self, hasClaimed).isPresent()) {
            return Step.ABORT;
        }
        boolean isOtherUpdating = live.stream().anyMatch(node -> node != self && has(node, Status.UPDATING));
        if (has(self, Status.UPDATING)) {
            return isOtherUpdating ? Step.WITHDRAW : Step.UPDATE;
        }
        Optional<Integer> next = live.stream().filter(node -> !isUpdated(node)).findFirst();
        if (next.isEmpty()) {
            return Step.COMPLETE;
        }
        return next.get() == self && !isOtherUpdating ? Step.CLAIM : Step.WAIT;
    }

    /** Returns a node that went down during its own update. The new version may have caused that. */
    Optional<Integer> interrupted(int self, boolean hasClaimed) {
        return reports.entrySet().stream()
                .filter(entry -> entry.getValue().status == Status.UPDATING)
                .map(Map.Entry::getKey)
                .filter(node -> node == self ? !hasClaimed : !live.contains(node))
                .findFirst();
    }

    private boolean has(int node, Status status) {
        return reports.containsKey(node) && reports.get(node).status == status;
    }
}
