package io.millrace.streams.place;

/**
 * A part of a job that one node does: all of its tasks over every so manieth partition. Which partitions those are never changes, so that whoever takes a share
 * over fences whoever had it, by the share's transactional id alone.
 *
 * @param number from 0
 * @param of     how many shares the job has; 1 for a job that is not divided
 */
public record Share(int number, int of) implements Comparable<Share> {

    /** What a node has that does the job alone. */
    public static final Share ALL = new Share(0, 1);

    public boolean isAll() {
        return of == 1;
    }

    public boolean has(int partition) {
        return partition % of == number;
    }

    /**
     * No job's name has a slash, so no other job has this id.
     *
     * @param thread of the threads that do a whole job
     */
    public String transactionalId(String job, int thread) {
        return isAll() ? job + "-" + thread : job + "/" + of + "/" + number;
    }

    /** Whether an id is one of this job under another division, whose shares may have the same partitions. */
    public boolean isRival(String job, String transactionalId) {
        if (!transactionalId.startsWith(job)) {
            return false;
        }
        String rest = transactionalId.substring(job.length());
        return isAll() ? rest.matches("/\\d+/\\d+") : rest.matches("-\\d+") || rest.matches("/\\d+/\\d+") && !rest.startsWith("/" + of + "/");
    }

    @Override
    public int compareTo(Share other) {
        return of == other.of ? Integer.compare(number, other.number) : Integer.compare(of, other.of);
    }
}
