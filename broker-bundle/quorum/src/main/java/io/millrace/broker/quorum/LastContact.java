package io.millrace.broker.quorum;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.Uuid;

/**
 * The leader lease (Raft thesis, 6.4.1), based on the last contact with each follower. A follower that responds grants
 * no vote to another member for the minimum election timeout, which cannot have started before the leader sent its
 * request. The lease is tracked outside the quorum thread, so it also expires while that thread is blocked on the disk.
 * Thread-safe.
 */
final class LastContact {

    private record Promise(long term, long until) {

        Promise later(Promise other) {
            return other.term > term || other.term == term && other.until > until ? other : this;
        }
    }

    private final Uuid self;
    private final Settings settings;
    private final Rules rules;
    private final Map<Uuid, Promise> promises = new ConcurrentHashMap<>();
    private volatile long transferTerm = -1;

    LastContact(Uuid self, Settings settings, Rules rules) {
        this.self = self;
        this.settings = settings;
        this.rules = rules;
    }

    void onReceive(Member from, Message message, long now) {
        if (message instanceof Message.FollowerResponse response) {
            long until = rules.leaseEnd(Rounds.sentAt(response.round()), now, settings);
            promises.merge(from.id(), new Promise(response.term(), until), Promise::later);
        }
    }

    /**
     * Must be called before a message is sent. TimeoutNow ends the lease, because the target of a leadership transfer
     * is elected regardless of any promise.
     */
    void beforeSend(Message message) {
        if (message instanceof Message.TimeoutNow) {
            transferTerm = message.term();
        }
    }

    /** Returns whether this member is the leader and no other leader can have been elected. */
    boolean hasLease(View view, long now) {
        return view.isLeader()
                && view.term() != transferTerm
                && new Members(view.members())
                        .isMajority(voter -> voter.id().equals(self) || hasValidPromise(voter, view.term(), now));
    }

    private boolean hasValidPromise(Member voter, long term, long now) {
        Promise last = promises.get(voter.id());
        return last != null && last.term == term && now < last.until;
    }
}
