package io.millrace.itest.cluster;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.workload.SecuredCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Samples of what a node holds, and the check that it does not keep growing. */
final class ResourceUse {

    /** A tolerance is the difference between two rounds, as tasks, leaders and their connections move. */
    private enum Resource {
        HEAP_KB(16 << 10),
        THREADS(15),
        VIRTUAL_THREADS(60),
        FILE_HANDLES(100),
        DISK_KB(8 << 10);

        final long tolerance;

        Resource(long tolerance) {
            this.tolerance = tolerance;
        }
    }

    private static final Pattern VIRTUAL_THREAD_ROW = Pattern.compile(": +(\\d+) +\\d+ +java\\.lang\\.VirtualThread ");

    private final SecuredNode node;
    private final Set<String> growingTopics;
    private final List<Map<Resource, Long>> samples = new ArrayList<>();

    /** @param growingTopics those that are configured to keep all records of the test, and do not count */
    ResourceUse(SecuredNode node, Set<String> growingTopics) {
        this.node = node;
        this.growingTopics = growingTopics;
    }

    /** Takes a sample after a full garbage collection, and returns it as text. Its dumps stay, to explain a leak. */
    String sample() throws Exception {
        Map<Resource, Long> sample = new EnumMap<>(Resource.class);
        String histogram = dump("GC.class_histogram", "heap");
        dump("Thread.print", "threads");
        sample.put(Resource.HEAP_KB, Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) >> 10);
        sample.put(Resource.THREADS, count("task"));
        sample.put(Resource.VIRTUAL_THREADS, virtualThreads(histogram));
        sample.put(Resource.FILE_HANDLES, fileHandles());
        sample.put(Resource.DISK_KB, size(node.data().toFile()) >> 10);
        samples.add(sample);
        return sample.toString();
    }

    private long count(String directory) {
        return new File("/proc/" + node.pid(), directory).list().length;
    }

    /**
     * Leaves out segments, unless they are deleted. The soak's short ones pile up until compaction is due, which takes
     * ever longer in a topic with new keys. They count as disk use.
     */
    private long fileHandles() throws Exception {
        Result listing =
                Result.of(SecuredCluster.TIMEOUT, List.of("ls", "-l", "/proc/" + node.pid() + "/fd"), Map.of());
        assertThat(listing.output()).as("the node's open files").contains(" -> ");
        Files.writeString(node.file("files-" + samples.size() + ".txt"), listing.output());
        return listing.output()
                .lines()
                .filter(line -> line.contains(" -> ") && !line.matches(".*/\\d{20}\\.log"))
                .count();
    }

    private String dump(String command, String name) throws Exception {
        String output = jcmd(command).strip();
        Files.writeString(node.file(name + "-" + samples.size() + ".txt"), output);
        return output;
    }

    /**
     * Includes threads that have ended but are still reachable. {@code Thread.dump_to_file} would list the live ones,
     * but can crash the node (JDK-8364343).
     */
    private static long virtualThreads(String histogram) {
        Matcher row = VIRTUAL_THREAD_ROW.matcher(histogram);
        assertThat(row.find()).as("the histogram has virtual threads").isTrue();
        return Long.parseLong(row.group(1));
    }

    private String jcmd(String command) throws Exception {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        Result result = Result.of(SecuredCluster.TIMEOUT, List.of(jcmd, Long.toString(node.pid()), command), Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    /** Unlike {@link Files#walk}, this tolerates files that are deleted meanwhile. */
    private long size(File file) {
        File[] children = file.listFiles();
        if (children == null) {
            return file.length();
        }
        return growingTopics.contains(file.getName().replaceFirst("-\\d+$", ""))
                ? 0
                : Stream.of(children).mapToLong(this::size).sum();
    }

    /** A failure leaves a heap dump, which shows what holds the memory. */
    void assertNoGrowth() throws Exception {
        try {
            assertAll(this::assertLevelSamples, this::assertNoPluginLeak);
        } catch (AssertionError e) {
            System.out.println(jcmd("GC.heap_dump " + node.file("heap.hprof")));
            throw e;
        }
    }

    /** Compares the last quarter of the samples with the second. The first is the warm-up. */
    private void assertLevelSamples() {
        int quarter = samples.size() / 4;
        assertAll(Stream.of(Resource.values()).map(resource -> () -> {
            long early = median(samples.subList(quarter, 2 * quarter), resource);
            long late = median(samples.subList(samples.size() - quarter, samples.size()), resource);
            System.out.println(resource + ": " + early + " after the warm-up, " + late + " at the end");
            assertThat(late).as("%s", resource).isLessThanOrEqualTo(early + resource.tolerance);
        }));
    }

    private void assertNoPluginLeak() throws Exception {
        eventually(() -> assertThat(new ObjectMapper()
                        .readTree(node.succeed("POST", "/plugins/leaks", ""))
                        .get("unreclaimed"))
                .as("class loaders of replaced plugins")
                .isEmpty());
    }

    private static long median(List<Map<Resource, Long>> samples, Resource resource) {
        return samples.stream()
                .map(sample -> sample.get(resource))
                .sorted()
                .toList()
                .get(samples.size() / 2);
    }
}
