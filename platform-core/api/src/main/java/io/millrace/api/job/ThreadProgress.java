package io.millrace.api.job;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * How far one processing thread of a job has got. A thread that is starting, restoring or rebalancing has none.
 *
 * @param committed            the committed offset of each of its input partitions, or -1 if unknown. The keys are
 *                             unique in the job, and stay the same after a restart
 * @param hasWork              whether records wait to be processed or committed; false if it holds its input back on purpose
 * @param busyMillis           the time since it last looked for input
 * @param commitIntervalMillis how long it may postpone a commit
 * @param stack                returns its current stack trace
 */
public record ThreadProgress(
        Map<String, Long> committed,
        boolean hasWork,
        long busyMillis,
        long commitIntervalMillis,
        Supplier<List<StackTraceElement>> stack) {}
