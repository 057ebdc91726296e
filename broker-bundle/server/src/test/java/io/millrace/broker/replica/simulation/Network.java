package io.millrace.broker.replica.simulation;

import java.util.Random;
import java.util.function.Consumer;

/** Delays, duplicates, reorders and drops messages between nodes. A link can be cut in one direction. */
final class Network {

    private final Scheduler agenda;
    private final Random random;
    private final boolean[][] cut;
    private int dropPerMille;
    private int delayPerMille;

    Network(Scheduler agenda, Random random, int nodes) {
        this.agenda = agenda;
        this.random = random;
        this.cut = new boolean[nodes][nodes];
    }

    void disturb(int lost, int slow) {
        dropPerMille = lost;
        delayPerMille = slow;
    }

    void cut(int from, int to, boolean isCut) {
        cut[from][to] = isCut;
    }

    void heal() {
        for (boolean[] links : cut) {
            java.util.Arrays.fill(links, false);
        }
        disturb(0, 0);
    }

    boolean reaches(int from, int to) {
        return !cut[from][to];
    }

    /** @param action runs on whichever process is running when the message arrives */
    void send(Machine from, Machine to, Consumer<NodeProcess> action) {
        if (from.storage.hasCrashed()) {
            return;
        }
        if (from == to) {
            agenda.schedule(0, () -> to.run(action));
            return;
        }
        if (cut[from.id][to.id] || dropPerMille > 0 && random.nextInt(1000) < dropPerMille) {
            return;
        }
        agenda.schedule(delay(), () -> to.run(action));
        if (delayPerMille > 0 && random.nextInt(1000) < delayPerMille) {
            agenda.schedule(delay(), () -> to.run(action));
        }
    }

    private long delay() {
        boolean slow = delayPerMille > 0 && random.nextInt(1000) < delayPerMille;
        return slow ? random.nextInt(3_000) : 1 + random.nextInt(3);
    }
}
