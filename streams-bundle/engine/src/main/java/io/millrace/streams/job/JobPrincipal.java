package io.millrace.streams.job;

import io.millrace.api.broker.Broker;
import io.millrace.api.broker.GroupMember;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogWriter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * Binds the broker's services to a job's principal. The engine derives the principal from the application id, which a
 * {@code main} method chooses itself, whereas ACLs name the job.
 */
record JobPrincipal(String job) {

    Broker bind(Broker broker) {
        return new BoundBroker(broker, "Job:" + job);
    }

    LocalLogs bind(LocalLogs logs) {
        return new BoundLogs(logs, "Job:" + job);
    }

    private record BoundBroker(Broker broker, String principal) implements Broker {

        @Override
        public Map<String, String> clientSettings(String ignored) {
            return broker.clientSettings(principal);
        }

        @Override
        public String bootstrapServers() {
            return broker.bootstrapServers();
        }

        @Override
        public boolean isForeign() {
            return broker.isForeign();
        }

        @Override
        public String advertised() {
            return broker.advertised();
        }

        @Override
        public String clusterId() {
            return broker.clusterId();
        }

        @Override
        public Optional<String> topicId(String topic) {
            return broker.topicId(topic);
        }

        @Override
        public int nodeId() {
            return broker.nodeId();
        }

        @Override
        public GroupMember join(String group, String clientId, Map<String, Integer> partitions) {
            return broker.join(group, clientId, partitions);
        }
    }

    private record BoundLogs(LocalLogs logs, String principal) implements LocalLogs {

        @Override
        public Optional<LogWriter> writer(String ignored, String clientId, String transactionalId) {
            return writer(clientId, transactionalId);
        }

        @Override
        public Optional<LogWriter> writer(String clientId, String transactionalId) {
            return logs.writer(principal, clientId, transactionalId);
        }

        @Override
        public Set<String> topics() {
            return logs.topics();
        }

        @Override
        public OptionalInt partitions(String topic) {
            return logs.partitions(topic);
        }

        @Override
        public Optional<String> topicId(String topic) {
            return logs.topicId(topic);
        }

        @Override
        public List<Integer> offlinePartitions(String topic) {
            return logs.offlinePartitions(topic);
        }

        @Override
        public void invalidateMetadata() {
            logs.invalidateMetadata();
        }

        @Override
        public void invalidateMetadata(String topic) {
            logs.invalidateMetadata(topic);
        }

        @Override
        public Optional<LogReader> reader(String topic, int partition) {
            return logs.reader(topic, partition);
        }
    }
}
