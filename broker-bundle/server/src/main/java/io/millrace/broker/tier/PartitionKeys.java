package io.millrace.broker.tier;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;

/** The keys of a partition's objects, all under {@code CLUSTER_ID/TOPIC_ID/PARTITION/}. */
public record PartitionKeys(String clusterId, Uuid topicId, int partition) {

    static final String MANIFEST = "/manifest";

    static String topicPrefix(String clusterId, Uuid topicId) {
        return clusterId + "/" + topicId + "/";
    }

    public String prefix() {
        return topicPrefix(clusterId, topicId) + partition + "/";
    }

    public String manifest() {
        return topicPrefix(clusterId, topicId) + partition + MANIFEST;
    }

    List<String> objects(List<RemoteSegment> segments, List<Manifest.Page> pages) {
        return Stream.concat(
                        segments.stream().flatMap(segment -> Stream.of(log(segment), index(segment))),
                        pages.stream().map(this::page))
                .toList();
    }

    String page(Manifest.Page page) {
        return prefix() + "pages/" + page.name();
    }

    public String log(RemoteSegment segment) {
        return prefix() + "segments/" + segment.name() + ".log";
    }

    public String index(RemoteSegment segment) {
        return prefix() + "segments/" + segment.name() + ".index";
    }
}
