package io.millrace.kernel.pipeline;

import io.millrace.api.health.PipelineObject.Ref;
import java.util.List;
import java.util.Locale;

/** An object, topic, group or external system. The kind is text, because a newer node may know more kinds. */
public record Id(String kind, String name) {

    static Id of(Ref ref) {
        return new Id(ref.kind().name().toLowerCase(Locale.ROOT), ref.name());
    }

    static List<Id> of(List<Ref> refs) {
        return refs.stream().map(Id::of).toList();
    }
}
