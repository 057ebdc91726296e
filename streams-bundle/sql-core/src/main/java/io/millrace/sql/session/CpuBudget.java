package io.millrace.sql.session;

/**
 * Limits the rate at which threads together use the CPU. A thread pays after each slice of work, and pauses until its
 * turn. It holds nothing in between, so one that blocks delays nobody. Thread-safe. Times are in nanoseconds.
 */
final class CpuBudget {

    private final double cores;
    private final long burst;
    private long paidUntil;

    /** @param burst for how long an unused budget is saved */
    CpuBudget(double cores, long burst, long now) {
        this.cores = cores;
        this.burst = burst;
        paidUntil = now - burst;
    }

    /** Returns how long the thread must pause for the CPU time that it has just used. */
    synchronized long charge(long cpu, long now) {
        long earliest = now - Math.max(burst, cpu);
        paidUntil = (paidUntil - earliest > 0 ? paidUntil : earliest) + (long) (cpu / cores);
        return Math.max(0, paidUntil - now);
    }
}
