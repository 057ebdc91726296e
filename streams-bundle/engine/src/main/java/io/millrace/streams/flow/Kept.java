package io.millrace.streams.flow;

import java.util.Map;

/**
 * The properties of a job that its stored state depends on.
 *
 * @param parts   a description of each store and repartition topic, by kind and name
 * @param formats the serialization format of each store's keys and values, where known
 * @param mayGrow whether the job can resume from state that lacks some of the parts
 */
public record Kept(Map<String, String> parts, Map<String, String> formats, boolean mayGrow) {

    public Kept {
        parts = Map.copyOf(parts);
        formats = Map.copyOf(formats);
    }
}
