package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import io.millrace.broker.quorum.MessageCodec.Packet;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the {@link Effects} of this member's {@link Raft}: writes to disk, sends messages and applies committed
 * entries to the state machine. Confined to the quorum thread, except for the volatile fields.
 *
 * <p>A disk failure is treated like a crash: the driver discards all state that is not known to be durable, and later
 * restarts from what is on disk.
 */
final class RaftDriver {

    private static final Logger LOG = LoggerFactory.getLogger(RaftDriver.class);
    private static final long START_NANOS = System.nanoTime();
    /** How often pending proposals, membership changes and resignations are checked. */
    private static final long POLL_INTERVAL_MS = 50;
    /** The backoff after a snapshot could not be written. */
    private static final long SNAPSHOT_RETRY_MS = 60_000;
    /** A leader whose write takes longer stops sending heartbeats, so that another leader is elected. */
    private static final long MAX_WRITE_MS = 3_000;

    private final Path directory;
    private final Member self;
    private final Settings settings;
    private final FileOpener opener;
    private final StateMachine stateMachine;
    private final Transport transport;
    private final LastContact lastContact;
    private final AcknowledgementFile acknowledgements;
    private final Proposals proposals =
            new Proposals(ThreadLocalRandom.current().nextLong());
    private final ProposalResults results = new ProposalResults(ProposalResults.MAX_RESULTS);
    private final MembershipChanges membershipChanges = new MembershipChanges();
    private final List<CompletableFuture<Void>> resignations = new ArrayList<>();
    /** The address that each member last reported for itself, which can be newer than the one in the log. */
    private final Map<Uuid, String> addresses = new HashMap<>();

    private Store store;
    private Raft raft;
    private long nextSnapshot = Long.MIN_VALUE;
    /** Set while a write is in progress; otherwise null. */
    private volatile FsyncHeartbeats fsyncHeartbeats;

    private volatile long lastApplied;
    private volatile boolean isIncomplete;
    private volatile View view = View.EMPTY;

    RaftDriver(
            Path directory,
            Member self,
            Store store,
            Settings settings,
            FileOpener opener,
            StateMachine stateMachine,
            Transport transport) {
        this.directory = directory;
        this.self = self;
        this.settings = settings;
        this.opener = opener;
        this.stateMachine = stateMachine;
        this.transport = transport;
        addresses.put(self.id(), self.address());
        this.lastContact = new LastContact(self.id(), settings, new Rules());
        this.acknowledgements = new AcknowledgementFile(directory);
        start(store);
        restoreSnapshot();
        // Publish the members before the quorum thread takes its first step.
        view = new View(
                OptionalInt.empty(), view.term(), false, raft.log().members().all(), List.of());
    }

    private void start(Store next) {
        store = next;
        RaftLog log = next.log(new Rules());
        raft = new Raft(
                self,
                settings,
                new Rules(),
                new SplittableRandom(),
                next.electionState(),
                log,
                Math.min(lastApplied, log.lastIndex()),
                acknowledgements.read(),
                now());
        if (log.members()
                .find(self.id())
                .filter(known -> !known.address().equals(self.address()))
                .isPresent()) {
            membershipChanges.addMember(self.withVoter(false), new CompletableFuture<>());
        }
    }

    /** Returns monotonic time in milliseconds. */
    static long now() {
        return (System.nanoTime() - START_NANOS) / 1_000_000;
    }

    long lastApplied() {
        return lastApplied;
    }

    View view() {
        return view;
    }

    boolean isIncomplete() {
        return isIncomplete;
    }

    /** May be called by any thread. */
    boolean isLeader() {
        return lastContact.hasLease(view, now());
    }

    /** Returns the latest time at which {@link #step} must be called. */
    long deadline() {
        boolean hasPending = !proposals.isEmpty() || !membershipChanges.isEmpty() || !resignations.isEmpty();
        return hasPending ? Math.min(raft.deadline(), now() + POLL_INTERVAL_MS) : raft.deadline();
    }

    void receive(Packet packet) {
        if (packet.to().equals(self.id())) {
            addresses.put(packet.from().id(), packet.from().address());
            raft.receive(packet.from(), packet.message(), now());
        } else {
            LOG.debug("dropping a message for member {}, which is not this node's current member id", packet.to());
        }
    }

    void propose(byte[] entry, CompletableFuture<Boolean> result) {
        proposals.add(entry, result);
    }

    void addMember(Member member, CompletableFuture<Void> result) {
        membershipChanges.addMember(member, result);
    }

    void removeMember(int node, CompletableFuture<Void> result) {
        Members members = raft.log().members();
        if (members.containsNode(node) && members.without(node).isEmpty()) {
            result.completeExceptionally(
                    new IllegalArgumentException("node " + node + " is the only voter; add another voter first"));
        } else {
            membershipChanges.removeMember(node, result);
        }
    }

    void demote(int node, CompletableFuture<Void> result) {
        membershipChanges.demote(node, result);
    }

    void updateAddress(Member member) {
        addresses.put(member.id(), member.address());
    }

    void resign(CompletableFuture<Void> result) {
        resignations.add(result);
    }

    /** Advances Raft and executes its effects. Called after the pending events have been delivered. */
    void step() throws IOException {
        raft.tick(now());
        sendToLeader();
        Effects effects = raft.effects(now());
        while (effects.needsWrite() || !effects.messages().isEmpty()) {
            if (effects.needsWrite()) {
                raft.onPersisted(write(effects), now());
            }
            effects.messages().forEach(envelope -> send(withLatestAddress(envelope.to()), envelope.message()));
            publishView();
            applyCommitted();
            effects = raft.effects(now());
        }
        publishView();
        acknowledgements.update(raft.acknowledged());
        membershipChanges.completeCommitted(raft.log().membersAt(raft.commitIndex()));
    }

    private void sendToLeader() {
        raft.leader().ifPresent(leader -> {
            boolean isLeader = leader.id().equals(self.id());
            proposals.sendDue(proposal -> sendToLeader(leader, proposal), raft.term(), isLeader, now());
            membershipChanges.sendDue(request -> sendToLeader(leader, request), now());
        });
        resignations.removeIf(result ->
                !raft.asLeader().filter(role -> role.transferLeadership(now())).isPresent() && result.complete(null));
    }

    private boolean sendToLeader(Member leader, Message.LeaderRequest request) {
        if (leader.id().equals(self.id())) {
            return raft.handleLeaderRequest(request, now());
        }
        send(withLatestAddress(leader), request);
        return true;
    }

    /** Writes the effects to disk, and returns the heartbeats that were exchanged during the write. */
    private FsyncHeartbeats write(Effects effects) throws IOException {
        FsyncHeartbeats current = raft.fsyncHeartbeats();
        List<Envelope> heartbeats = current.heartbeats().stream()
                .map(heartbeat -> new Envelope(withLatestAddress(heartbeat.to()), heartbeat.message()))
                .toList();
        fsyncHeartbeats = current;
        long deadline = now() + MAX_WRITE_MS;
        scheduleHeartbeats(current, heartbeats, deadline);
        try {
            store.write(effects);
            return current;
        } catch (IOException e) {
            if (effects.snapshot() != null) {
                nextSnapshot = now() + SNAPSHOT_RETRY_MS;
            }
            throw e;
        } finally {
            fsyncHeartbeats = null;
        }
    }

    private void scheduleHeartbeats(FsyncHeartbeats current, List<Envelope> heartbeats, long deadline) {
        if (!heartbeats.isEmpty()) {
            CompletableFuture.delayedExecutor(settings.heartbeatInterval(), TimeUnit.MILLISECONDS)
                    .execute(() -> {
                        if (fsyncHeartbeats == current && now() < deadline) {
                            heartbeats.forEach(heartbeat ->
                                    send(heartbeat.to(), FsyncHeartbeats.stamp(heartbeat.message(), now())));
                            scheduleHeartbeats(current, heartbeats, deadline);
                        }
                    });
        }
    }

    /** Called by the receiving thread, before the message is queued for the quorum thread. */
    void onArrival(Packet packet) {
        if (!packet.to().equals(self.id())) {
            return;
        }
        lastContact.onReceive(packet.from(), packet.message(), now());
        FsyncHeartbeats current = fsyncHeartbeats;
        if (current != null) {
            current.respond(packet.from(), packet.message(), now())
                    .ifPresent(response -> send(packet.from(), response));
        }
    }

    private Member withLatestAddress(Member member) {
        return member.withAddress(addresses.getOrDefault(member.id(), member.address()));
    }

    private void send(Member to, Message message) {
        lastContact.beforeSend(message);
        try {
            transport.send(to, MessageCodec.encode(new Packet(to.id(), self, message)));
        } catch (RuntimeException e) {
            LOG.warn("cannot send a Raft message to {}: {}", to, e.toString());
        }
    }

    private void applyCommitted() {
        restoreSnapshot();
        while (lastApplied < raft.commitIndex()) {
            long index = lastApplied + 1;
            Entry entry = raft.log().entry(index);
            if (entry.kind() == Entry.Kind.DATA) {
                ProposalId id = ProposalId.of(entry.bytes());
                Boolean before = results.find(id);
                boolean result = before != null ? before : stateMachine.apply(index, ProposalId.command(entry.bytes()));
                results.add(id, result);
                lastApplied = index;
                proposals.onApplied(id, result);
            }
            lastApplied = index;
        }
        if (raft.log().shouldSnapshot(lastApplied, settings) && now() >= nextSnapshot) {
            raft.compact(lastApplied, results.prependTo(stateMachine.snapshot()), now());
        }
    }

    private void restoreSnapshot() {
        Snapshot snapshot = raft.log().snapshot();
        if (snapshot.index() > lastApplied) {
            stateMachine.restore(snapshot.index(), results.restore(snapshot.bytes()));
            lastApplied = snapshot.index();
            proposals.recheck(results, now());
        }
    }

    /** Publishes the current state to other threads, and notifies the state machine of a leader change. */
    private void publishView() {
        boolean isLeader = raft.asLeader()
                .filter(role -> lastApplied >= role.termStartIndex())
                .isPresent();
        OptionalInt leader =
                raft.leader().map(member -> OptionalInt.of(member.node())).orElse(OptionalInt.empty());
        View before = view;
        // While there is a leader, new addresses reach the log, so a self-reported address may be the older one.
        view = new View(
                leader,
                raft.term(),
                isLeader,
                raft.log().members().all().stream()
                        .map(member -> leader.isEmpty() || leader.getAsInt() == member.node()
                                ? withLatestAddress(member)
                                : member)
                        .toList(),
                progress());
        if (raft.isIncomplete() != isIncomplete) {
            isIncomplete = raft.isIncomplete();
            if (isIncomplete) {
                LOG.warn(
                        "{} may lack entries that this node acknowledged; until a leader has repaired the log, this"
                                + " node's vote counts only in elections in which all voters take part",
                        directory);
            } else {
                LOG.info("the metadata log in {} is complete again", directory);
            }
        }
        if (!leader.equals(before.leader()) || raft.term() != before.term() || isLeader != before.isLeader()) {
            LOG.info(
                    "metadata quorum term {}: {}",
                    raft.term(),
                    leader.isEmpty()
                            ? "no leader"
                            : isLeader ? "this node is the leader" : "node " + leader.getAsInt() + " is the leader");
            stateMachine.onLeaderChange(leader, raft.term(), isLeader);
        }
    }

    private List<MemberStatus> progress() {
        long epochOffset = System.currentTimeMillis() - now();
        return raft.asLeader()
                .map(role -> raft.log().members().all().stream()
                        .map(member -> role.follower(member.id())
                                .map(follower -> new MemberStatus(
                                        member,
                                        follower.matchIndex(),
                                        follower.lastContact() < 0 ? -1 : follower.lastContact() + epochOffset,
                                        follower.lastCaughtUp() < 0 ? -1 : follower.lastCaughtUp() + epochOffset))
                                .orElseGet(() -> new MemberStatus(
                                        member, raft.log().lastIndex(), now() + epochOffset, now() + epochOffset)))
                        .toList())
                .orElse(List.of());
    }

    /** Steps down after a disk failure. */
    void stepDown() {
        store.close();
        view = new View(OptionalInt.empty(), view.term(), false, view.members(), List.of());
        stateMachine.onLeaderChange(view.leader(), view.term(), false);
    }

    /** Restarts from the state on disk. */
    void reopen() throws IOException {
        start(Store.open(directory, self, store.isSuspect(), opener));
        proposals.recheck(results, now());
    }

    void close() {
        store.close();
        acknowledgements.close();
        IllegalStateException closed =
                new IllegalStateException("the metadata quorum is closed; the change may or may not be committed");
        proposals.fail(closed);
        membershipChanges.fail(closed);
        resignations.forEach(result -> result.complete(null));
    }
}
