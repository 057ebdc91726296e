package io.millrace.streams.shard;

/**
 * The unit of a job that is assigned to a node: all tasks whose partition modulo {@code count} equals {@code number}.
 * A shard's partitions never change, so its transactional id is enough for a new owner to fence the previous one.
 *
 * @param number the shard number, starting at 0
 * @param count  the job's shard count, which is 1 if the job is not sharded
 */
public record Shard(int number, int count) implements Comparable<Shard> {

    /** The only shard of a job that runs entirely on one node. */
    public static final Shard ALL = new Shard(0, 1);

    public boolean isAll() {
        return count == 1;
    }

    public boolean contains(int partition) {
        return partition % count == number;
    }

    /**
     * Returns the shard's transactional id. Job names cannot contain a slash, so a sharded id is unique to its job.
     *
     * @param thread the thread number, used only if the job is not sharded
     */
    public String transactionalId(String job, int thread) {
        return isAll() ? job + "-" + thread : job + "/" + count + "/" + number;
    }

    /**
     * Returns whether the id belongs to this job with a different shard count, and so may cover the same partitions.
     */
    public boolean conflictsWith(String job, String transactionalId) {
        if (!transactionalId.startsWith(job)) {
            return false;
        }
        String rest = transactionalId.substring(job.length());
        return isAll()
                ? rest.matches("/\\d+/\\d+")
                : rest.matches("-\\d+") || rest.matches("/\\d+/\\d+") && !rest.startsWith("/" + count + "/");
    }

    @Override
    public int compareTo(Shard other) {
        return count == other.count ? Integer.compare(number, other.number) : Integer.compare(count, other.count);
    }
}
