package io.millrace.hosted;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.streams.TopologyDescription;
import org.apache.kafka.streams.TopologyDescription.GlobalStore;
import org.apache.kafka.streams.TopologyDescription.Node;
import org.apache.kafka.streams.TopologyDescription.Processor;
import org.apache.kafka.streams.TopologyDescription.Sink;
import org.apache.kafka.streams.TopologyDescription.Source;
import org.apache.kafka.streams.TopologyDescription.Subtopology;

/** A topology as a flow chart of Mermaid: topics outside, a frame around each part with its steps and stores. */
final class Drawing {

    /** Identifiers by what they stand for. Mermaid takes few characters in them, and names have all kinds. */
    private final Map<String, String> ids = new LinkedHashMap<>();
    private final List<String> frames = new ArrayList<>();
    private final List<String> topics = new ArrayList<>();

    private Drawing() {}

    static String of(TopologyDescription description) {
        Drawing drawing = new Drawing();
        description.subtopologies().forEach(drawing::part);
        description.globalStores().forEach(drawing::global);
        return "flowchart LR\n" + String.join("", drawing.frames) + String.join("", drawing.topics);
    }

    private void part(Subtopology part) {
        frames.add("    subgraph " + id("part " + part.id()) + " [\"Sub-topology " + part.id() + "\"]\n");
        part.nodes().forEach(this::node);
        frames.add("    end\n");
    }

    private void global(GlobalStore store) {
        frames.add("    subgraph " + id("global " + store.id()) + " [\"Global store\"]\n");
        node(store.source());
        node(store.processor());
        frames.add("    end\n");
    }

    private void node(Node node) {
        String id = id("node " + node.name());
        frames.add("        " + id + "[\"" + label(node.name()) + "\"]\n");
        node.successors().forEach(next -> frames.add("        " + id + " --> " + id("node " + next.name()) + "\n"));
        switch (node) {
            case Source source -> (source.topicSet() == null ? Set.of(source.topicPattern().pattern()) : source.topicSet())
                    .forEach(topic -> topics.add("    " + topic(topic) + " --> " + id + "\n"));
            case Sink sink -> topics.add("    " + id + " --> " + topic(sink.topic() == null ? "by record" : sink.topic()) + "\n");
            case Processor processor -> processor.stores().forEach(store -> frames.add("        " + id + " <--> " + id("store " + store) + "[(\"" + label(store) + "\")]\n"));
            default -> { }
        }
    }

    private String topic(String name) {
        return id("topic " + name) + "([\"" + label(name) + "\"])";
    }

    private String id(String what) {
        return ids.computeIfAbsent(what, _ -> "n" + ids.size());
    }

    private static String label(String name) {
        return name.replace("\"", "#quot;");
    }
}
