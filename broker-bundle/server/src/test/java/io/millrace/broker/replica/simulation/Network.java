package io.millrace.broker.replica.simulation;

import java.util.Random;
import java.util.function.Consumer;

/** Delays, duplicates, reorders and drops messages between nodes. A link can be cut in one direction. */
final class Network {

    private final Agenda agenda;
    private final Random random;
    private final boolean[][] cut;
    private int lostInThousand;
    private int slowInThousand;

    Network(Agenda agenda, Random random, int nodes) {
        this.agenda = agenda;
        this.random = random;
        this.cut = new boolean[nodes][nodes];
    }

    void disturb(int lost, int slow) {
        lostInThousand = lost;
        slowInThousand = slow;
    }

    void cut(int from, int to, boolean now) {
        cut[from][to] = now;
    }

    void heal() {
        for (boolean[] ways : cut) {
            java.util.Arrays.fill(ways, false);
        }
        disturb(0, 0);
    }

    boolean reaches(int from, int to) {
        return !cut[from][to];
    }

    /** @param what runs on whichever process is running when the message arrives */
    void send(Machine from, Machine to, Consumer<Process> what) {
        if (from == to) {
            agenda.in(0, () -> to.run(what));
            return;
        }
        if (cut[from.id][to.id] || lostInThousand > 0 && random.nextInt(1000) < lostInThousand) {
            return;
        }
        agenda.in(delay(), () -> to.run(what));
        if (slowInThousand > 0 && random.nextInt(1000) < slowInThousand) {
            agenda.in(delay(), () -> to.run(what));
        }
    }

    private long delay() {
        boolean slow = slowInThousand > 0 && random.nextInt(1000) < slowInThousand;
        return slow ? random.nextInt(3_000) : 1 + random.nextInt(3);
    }
}
