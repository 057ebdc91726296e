package io.millrace.broker.group;

import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.request.Handler;
import org.apache.kafka.common.protocol.ApiKeys;

/** A request of consumer, share or streams groups. Earlier releases would not load the records of these groups. */
abstract class ModernGroupHandler implements Handler {

    final GroupCoordinator groups;
    private final ApiKeys api;

    ModernGroupHandler(GroupCoordinator groups, ApiKeys api) {
        this.groups = groups;
        this.api = api;
    }

    @Override
    public final ApiKeys api() {
        return api;
    }

    @Override
    public final short minMetadataVersion() {
        return MetadataVersion.BALANCING_AND_GROUPS;
    }
}
