package io.millrace.streams.flow;

import java.util.Map;

/**
 * What of a job its state depends on.
 *
 * @param parts   a description by kind and name
 * @param formats how keys and values of a store are written, where that is known
 * @param mayGrow whether the job can go on with state that lacks some of the parts
 */
public record Kept(Map<String, String> parts, Map<String, String> formats, boolean mayGrow) {

    public Kept {
        parts = Map.copyOf(parts);
        formats = Map.copyOf(formats);
    }
}
