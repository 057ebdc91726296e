package io.millrace.broker.share.state;

import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.request.Handler;

/** Serves a request of share groups, which all nodes of the cluster must support. */
public interface ShareHandler extends Handler {

    @Override
    default short minMetadataVersion() {
        return MetadataVersion.BALANCING_AND_GROUPS;
    }
}
