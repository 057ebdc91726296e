package io.millrace.broker.tier;

import io.millrace.broker.log.LogConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionProducers;
import io.millrace.broker.log.follow.CommitTracker;
import io.millrace.broker.log.follow.ReplicaStorage;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Forwards to the local log those methods that do not depend on old records. */
abstract class ForwardingLog implements PartitionLog {

    final PartitionLog local;

    ForwardingLog(PartitionLog local) {
        this.local = local;
    }

    @Override
    public PartitionLog local() {
        return local;
    }

    @Override
    public TopicPartition topicPartition() {
        return local.topicPartition();
    }

    @Override
    public Uuid topicId() {
        return local.topicId();
    }

    @Override
    public LogConfig config() {
        return local.config();
    }

    @Override
    public void reconfigure(LogConfig config) {
        local.reconfigure(config);
    }

    @Override
    public void lead(int leaderEpoch) {
        local.lead(leaderEpoch);
    }

    @Override
    public void lead(int leaderEpoch, CommitTracker commitment, long readable) {
        local.lead(leaderEpoch, commitment, readable);
    }

    @Override
    public void follow(long committed) {
        local.follow(committed);
    }

    @Override
    public void allowReads(CommitTracker by, long offset) {
        local.allowReads(by, offset);
    }

    @Override
    public boolean knowsEnd() {
        return local.knowsEnd();
    }

    @Override
    public long storedOffset() {
        return local.storedOffset();
    }

    @Override
    public long appendAsReplica(MemoryRecords records, boolean durable) {
        return local.appendAsReplica(records, durable);
    }

    @Override
    public long truncateTo(long offset) {
        return local.truncateTo(offset);
    }

    @Override
    public void restartAt(long offset) {
        local.restartAt(offset);
    }

    @Override
    public ReplicaStorage replica() {
        return local.replica();
    }

    @Override
    public PartitionProducers producers() {
        return local.producers();
    }

    @Override
    public void requestDurable() {
        local.requestDurable();
    }

    @Override
    public void commit() {
        local.commit();
    }

    @Override
    public void awaitDurable(long offset) throws InterruptedException {
        local.awaitDurable(offset);
    }

    @Override
    public boolean whenDurable(long offset, Runnable then) {
        return local.whenDurable(offset, then);
    }

    @Override
    public long endOffset() {
        return local.endOffset();
    }

    @Override
    public long highWatermark() {
        return local.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return local.lastStableOffset();
    }

    @Override
    public int leaderEpoch() {
        return local.leaderEpoch();
    }

    @Override
    public long size() {
        return local.size();
    }

    @Override
    public int segments() {
        return local.segments();
    }

    @Override
    public int producerCount() {
        return local.producerCount();
    }

    @Override
    public boolean isOnline() {
        return local.isOnline();
    }

    @Override
    public boolean takesRecords() {
        return local.takesRecords();
    }

    @Override
    public void addListener(Runnable moved) {
        local.addListener(moved);
    }

    @Override
    public void removeListener(Runnable moved) {
        local.removeListener(moved);
    }

    @Override
    public void notifyListeners() {
        local.notifyListeners();
    }
}
