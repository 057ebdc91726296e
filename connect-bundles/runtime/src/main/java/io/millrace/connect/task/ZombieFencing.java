package io.millrace.connect.task;

/**
 * Keeps a source task of an earlier task configuration, for example on a frozen node, from committing once its source
 * partitions belong to other tasks (KIP-618).
 */
public interface ZombieFencing {

    /** For tasks that only ever run in one process. */
    ZombieFencing NONE = new ZombieFencing() {
        @Override
        public boolean prepare(TaskSetup setup) {
            return true;
        }

        @Override
        public boolean isCurrent() {
            return true;
        }
    };

    /** Returns whether the task may initialize its producer. If not, the caller tries again shortly. */
    boolean prepare(TaskSetup setup) throws InterruptedException;

    /** Returns whether the task still belongs to this node. Called after its producer has been initialized. */
    boolean isCurrent() throws InterruptedException;
}
