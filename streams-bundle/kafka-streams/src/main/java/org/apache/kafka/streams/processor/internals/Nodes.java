package org.apache.kafka.streams.processor.internals;

import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.Punctuator;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.internals.RecordConverter;

/** Opens what only this package may call, and does nothing else. */
public final class Nodes {

    private Nodes() {}

    public static Object key(SourceNode<?, ?> source, String topic, Headers headers, byte[] key) {
        return source.deserializeKey(topic, headers, key);
    }

    public static Object value(SourceNode<?, ?> source, String topic, Headers headers, byte[] value) {
        return source.deserializeValue(topic, headers, value);
    }

    /** Null if it has none of that name. */
    public static ProcessorNode<?, ?, ?, ?> child(ProcessorNode<?, ?, ?, ?> node, String name) {
        return node.child(name);
    }

    /** As processors get a store of their task. */
    public static StateStore writable(StateStore store) {
        return AbstractReadWriteDecorator.wrapWithReadWriteStore(store);
    }

    /** As processors get a global store. */
    public static StateStore readable(StateStore store) {
        return AbstractReadOnlyDecorator.getReadOnlyStore(store);
    }

    /** What makes values of a store out of records of its changelog. */
    public static RecordConverter converter(StateStore store) {
        return StateManagerUtil.converterForStore(store);
    }

    /** Kafka Streams' number of a part of a topology. */
    public static int number(TopologyMetadata.Subtopology part) {
        return part.nodeGroupId;
    }

    /** Has sources with patterns read those of the topics that match. */
    public static void subscribe(InternalTopologyBuilder topology, Set<String> topics) {
        topology.addSubscribedTopicsFromMetadata(topics, "");
    }

    /** What a consumer for the topology subscribes to if a source has a pattern: all that any source reads. */
    public static Pattern subscription(InternalTopologyBuilder topology) {
        return Pattern.compile(topology.sourceTopicPatternString());
    }

    public static PunctuationSchedule schedule(ProcessorNode<?, ?, ?, ?> node, long start, long interval, Punctuator punctuator) {
        return new PunctuationSchedule(node, start, interval, punctuator);
    }

    public static boolean punctuate(PunctuationQueue due, long time, PunctuationType type, ProcessorNodePunctuator punctuator) {
        return due.maybePunctuate(time, type, punctuator);
    }
}
