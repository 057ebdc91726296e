package io.millrace.broker.mirror.control;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;

/**
 * One reading of a mirror's source. What could not be read is missing, and has a finding.
 *
 * @param offsets by group
 * @param liveGroups the groups that may have members
 * @param acls empty if they are not followed or could not be read
 */
record SourceState(
        String clusterId,
        Map<String, SourceTopic> topics,
        Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets,
        Set<String> liveGroups,
        Optional<List<AclBinding>> acls,
        Findings findings) {}
