package org.apache.kafka.streams.processor.internals;

import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.Punctuator;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.state.internals.RecordConverter;

/** Exposes package-private members of Kafka Streams to Millrace's engine. It contains no logic of its own. */
public final class Nodes {

    private Nodes() {}

    public static Object deserializeKey(SourceNode<?, ?> source, String topic, Headers headers, byte[] key) {
        return source.deserializeKey(topic, headers, key);
    }

    public static Object deserializeValue(SourceNode<?, ?> source, String topic, Headers headers, byte[] value) {
        return source.deserializeValue(topic, headers, value);
    }

    /** Returns the child node of that name, or null if there is none. */
    public static ProcessorNode<?, ?, ?, ?> child(ProcessorNode<?, ?, ?, ?> node, String name) {
        return node.child(name);
    }

    /** Wraps a task's store the way Kafka Streams does before it hands the store to a processor. */
    public static StateStore writable(StateStore store) {
        return AbstractReadWriteDecorator.wrapWithReadWriteStore(store);
    }

    /** Returns the converter from changelog records to the store's value format. */
    public static RecordConverter converter(StateStore store) {
        return StateManagerUtil.converterForStore(store);
    }

    /** Returns the id of a sub-topology. */
    public static int nodeGroupId(TopologyMetadata.Subtopology part) {
        return part.nodeGroupId;
    }

    /** Subscribes the pattern sources to the matching topics. */
    public static void subscribe(InternalTopologyBuilder topology, Set<String> topics) {
        topology.addSubscribedTopicsFromMetadata(topics, "");
    }

    /** Returns the pattern that a consumer of this topology would subscribe to. It covers all sources. */
    public static Pattern subscription(InternalTopologyBuilder topology) {
        return Pattern.compile(topology.sourceTopicPatternString());
    }

    public static PunctuationSchedule schedule(
            ProcessorNode<?, ?, ?, ?> node, long start, long interval, Punctuator punctuator) {
        return new PunctuationSchedule(node, start, interval, punctuator);
    }

    public static boolean punctuate(
            PunctuationQueue queue, long time, PunctuationType type, ProcessorNodePunctuator punctuator) {
        return queue.maybePunctuate(time, type, punctuator);
    }
}
