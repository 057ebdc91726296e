package io.millrace.remote.group;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.SharedWork;
import io.millrace.api.cluster.StickyAssignor;
import io.millrace.remote.settings.ClusterSettings;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's group membership and its results: the group leader and the assignment of parts to nodes. */
public final class Group implements Cluster, SharedWork, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    private static final long POLL_TIMEOUT_MS = 1_000;
    private static final long PROBE_INTERVAL_MS = 250;
    private static final String CONNECT_ROLE = "connect";

    private final ClusterSettings cluster;
    private final Admin admin;
    private final Identity identity;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> roles = new TreeSet<>(Set.of(CONNECT_ROLE));
    private final ConcurrentLinkedQueue<String> deadMembers = new ConcurrentLinkedQueue<>();
    private final CountDownLatch firstJoin = new CountDownLatch(1);
    private final Thread memberThread =
            Thread.ofPlatform().daemon().name("millrace-group").unstarted(this::run);
    private final Thread watchThread =
            Thread.ofPlatform().daemon().name("millrace-group-watch").unstarted(this::watch);
    private volatile boolean closing;
    private volatile Assignment assignment = Assignment.NONE;
    private volatile SharedValues values;
    /** Why this node is not a member. */
    private final WaitReporter joinWait = new WaitReporter("the group (required to run connectors)");

    private volatile Coordinator coordinator;

    // Guarded by this object's lock.
    private int id = -1;
    private boolean ready;
    private Set<Part> assigned = Set.of();
    private Set<Part> running = Set.of();
    private Set<Part> plan;
    private Map<Part, Integer> nodeByPart = Map.of();
    /** The parts reported in the last rebalance: assigned to this node, or revoked and still stopping. */
    private Set<Part> reported = Set.of();

    private boolean reportedReady;
    /** The plan that this node last assigned as leader. */
    private Set<Part> assignedPlan;

    public Group(ClusterSettings cluster, Admin admin, Identity identity) {
        this.cluster = cluster;
        this.admin = admin;
        this.identity = identity;
    }

    /** Starts joining the group in the background. */
    public void start() {
        memberThread.start();
        watchThread.start();
    }

    /** Blocks until this node has joined for the first time. */
    public void awaitJoined() throws InterruptedException {
        firstJoin.await();
    }

    /** Returns in one line why this node is currently not a member, or an empty string if it is one. */
    public String problem() {
        return joinWait.reason();
    }

    public int self() {
        return assignment.self();
    }

    // --- the member thread

    private void run() {
        while (!closing) {
            try {
                if (coordinator == null) {
                    deadMembers.addAll(GroupInspector.staleMemberIds(admin, cluster.group(), identity.clientId()));
                    coordinator = Coordinator.open(cluster, identity.clientId(), new Listener());
                }
                pollOnce();
            } catch (WakeupException e) {
                LOG.trace("woken up");
            } catch (RuntimeException e) {
                Thread.interrupted();
                onFailure(e);
            }
        }
        if (coordinator != null) {
            coordinator.leave();
        }
    }

    private void pollOnce() {
        for (String memberId = deadMembers.poll(); memberId != null; memberId = deadMembers.poll()) {
            coordinator.remove(memberId);
        }
        // Check on every iteration: a rejoin request made during a rebalance is dropped when the rebalance completes.
        // A broker that restarts keeps the group's generation, so it does not ask for a rejoin, however long it was
        // down.
        String reason = assignment == Assignment.NONE ? "this node has no assignment" : rejoinReason();
        if (!reason.isEmpty()) {
            coordinator.requestRejoin(reason);
        }
        if (!coordinator.poll(POLL_TIMEOUT_MS) && coordinator.isSessionExpired()) {
            clearAssignment();
            reportWaiting("group " + cluster.group() + ": the Kafka cluster does not respond");
        }
    }

    private void onFailure(RuntimeException failure) {
        clearAssignment();
        if (failure instanceof RejectedException && coordinator != null) {
            // Leave, or this node could become the group leader.
            coordinator.leave();
            coordinator = null;
        }
        reportWaiting(
                failure instanceof InconsistentGroupProtocolException
                        ? GroupInspector.describeConflict(admin, cluster.group())
                        : "cannot join group " + cluster.group() + ": "
                                + AccessErrors.describe(failure, "READ on group " + cluster.group()));
        try {
            Thread.sleep(POLL_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportWaiting(String reason) {
        String line = joinWait.onWaiting(reason, System.currentTimeMillis());
        if (!line.isEmpty()) {
            LOG.warn(line);
        }
    }

    private void clearAssignment() {
        synchronized (this) {
            assigned = Set.of();
        }
        if (assignment != Assignment.NONE) {
            assignment = Assignment.NONE;
            notifyListeners();
        }
    }

    private void notifyListeners() {
        listeners.forEach(Runnable::run);
    }

    /** Returns why the group must rebalance, or an empty string if it need not. */
    private synchronized String rejoinReason() {
        if (ready && !reportedReady) {
            return "this node is ready to run tasks";
        }
        Set<Part> released = new HashSet<>(reported);
        released.removeAll(assigned);
        released.removeAll(running);
        Assignment current = assignment;
        boolean isLeader = current.self() >= 0 && current.leader() == current.self();
        return !released.isEmpty()
                ? "revoked tasks have stopped"
                : isLeader && !Objects.equals(plan, assignedPlan) ? "the set of tasks has changed" : "";
    }

    private void wakeIfRejoinNeeded() {
        if (!rejoinReason().isEmpty()) {
            wake();
        }
    }

    private void wake() {
        Coordinator joined = coordinator;
        if (joined != null) {
            joined.wakeup();
        }
    }

    /** The group leader rejected this node. */
    private static final class RejectedException extends RuntimeException {

        private static final long serialVersionUID = 1;

        RejectedException(String reason) {
            super(reason);
        }
    }

    private final class Listener implements Coordinator.RebalanceListener {

        @Override
        public Member metadata() {
            synchronized (Group.this) {
                Set<Part> revoking = new HashSet<>(running);
                revoking.removeAll(assigned);
                reported = new HashSet<>(assigned);
                reported.addAll(revoking);
                reportedReady = ready;
                return new Member(
                        id,
                        identity.http(),
                        identity.hostName(),
                        cluster.configs(),
                        ready,
                        StickyAssignor.ordered(assigned),
                        StickyAssignor.ordered(revoking));
            }
        }

        @Override
        public Assignment.Result assign(String self, Map<String, Member> members) {
            synchronized (Group.this) {
                Assignment.Result result = GroupLeader.assign(self, plan, members);
                nodeByPart = result.nodeByPart();
                assignedPlan = plan;
                return result;
            }
        }

        @Override
        public void onJoined(int generation, Assignment next) {
            if (!next.refusal().isEmpty()) {
                throw new RejectedException(next.refusal());
            }
            synchronized (Group.this) {
                id = next.self();
                assigned = Set.copyOf(next.own());
            }
            if (!next.nodes().equals(assignment.nodes()) || next.leader() != assignment.leader()) {
                LOG.info(
                        "group {}: {} node(s), this is node {}{}",
                        cluster.group(),
                        next.nodes().size(),
                        next.self(),
                        next.leader() == next.self() ? ", the leader" : ", the leader is node " + next.leader());
            }
            assignment = next;
            String line = joinWait.onFinished(System.currentTimeMillis());
            if (!line.isEmpty()) {
                LOG.info(line);
            }
            firstJoin.countDown();
            wakeIfRejoinNeeded();
            notifyListeners();
        }

        @Override
        public void onLost() {
            Group.this.clearAssignment();
        }
    }

    // --- the watch thread

    private void watch() {
        FailureDetector detector = new FailureDetector(identity.hostName(), name -> {
            LOG.info("group {}: a node's process has exited; reassigning its tasks", cluster.group());
            deadMembers.add(name);
            wake();
        });
        try {
            while (!closing) {
                Assignment current = assignment;
                detector.probe(current.nodes().stream()
                        .filter(peer -> peer.id() != current.self())
                        .toList());
                if (values == null && current.nodes().size() > 1) {
                    openSharedValues();
                }
                Thread.sleep(PROBE_INTERVAL_MS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void openSharedValues() throws InterruptedException {
        try {
            values = SharedValues.open(cluster, admin, this::notifyListeners);
            notifyListeners();
        } catch (InterruptException _) {
            throw new InterruptedException();
        } catch (RuntimeException e) {
            LOG.warn(
                    "group {}: cannot share plugins and jobs with the other nodes, will retry: {}",
                    cluster.group(),
                    AccessErrors.describe(e, "CREATE, READ and WRITE on topic " + SharedValues.topic(cluster.group())));
            TimeUnit.SECONDS.sleep(5);
        }
    }

    // --- Cluster

    @Override
    public boolean isShared() {
        return values != null;
    }

    @Override
    public List<ClusterNode> nodes() {
        return assignment.nodes().stream()
                .map(peer -> new ClusterNode(peer.id(), peer.http(), true))
                .toList();
    }

    @Override
    public Map<String, byte[]> values(String kind) {
        SharedValues store = values;
        return store == null ? Map.of() : store.of(kind);
    }

    @Override
    public void put(String kind, String name, byte[] value) {
        SharedValues store = values;
        if (store == null) {
            throw new IllegalStateException("this node is the only member of its group");
        }
        store.put(kind, name, value);
    }

    @Override
    public boolean has(String duty) {
        synchronized (roles) {
            roles.add(duty);
        }
        Assignment current = assignment;
        return current.self() >= 0 && current.self() == current.leader();
    }

    @Override
    public ClusterNode holder(String duty) {
        Assignment current = assignment;
        return nodes().stream()
                .filter(node -> node.id() == current.leader())
                .findFirst()
                .orElse(null);
    }

    @Override
    public Set<String> duties() {
        synchronized (roles) {
            return Set.copyOf(roles);
        }
    }

    @Override
    public Subscription onChange(Runnable changed) {
        listeners.add(changed);
        return () -> listeners.remove(changed);
    }

    @Override
    public Optional<SharedWork> sharedWork() {
        return Optional.of(this);
    }

    // --- SharedWork

    @Override
    public void plan(Set<Part> parts) {
        synchronized (this) {
            plan = Set.copyOf(parts);
        }
        wakeIfRejoinNeeded();
    }

    @Override
    public synchronized Set<Part> own() {
        return assigned;
    }

    @Override
    public void does(Set<Part> parts) {
        synchronized (this) {
            ready = true;
            running = Set.copyOf(parts);
        }
        wakeIfRejoinNeeded();
    }

    @Override
    public synchronized Map<Part, Integer> places() {
        return nodeByPart;
    }

    @Override
    public void close() throws InterruptedException {
        closing = true;
        wake();
        watchThread.interrupt();
        memberThread.join(TimeUnit.SECONDS.toMillis(2));
        if (values != null) {
            values.close();
        }
    }
}
