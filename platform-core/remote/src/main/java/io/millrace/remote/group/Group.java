package io.millrace.remote.group;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.cluster.SharedWork;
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
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.InconsistentGroupProtocolException;
import org.apache.kafka.common.errors.WakeupException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This node's group membership and its results: the group leader and the assignment of parts to nodes. */
public final class Group implements Cluster, SharedWork, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Group.class);
    private static final long TURN_MILLIS = 1_000;
    private static final long LOOK_MILLIS = 250;
    private static final String LEADERS = "connect";

    private final ClusterSettings cluster;
    private final Admin admin;
    private final Identity identity;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private final Set<String> duties = new TreeSet<>(Set.of(LEADERS));
    private final ConcurrentLinkedQueue<String> gone = new ConcurrentLinkedQueue<>();
    private final CountDownLatch first = new CountDownLatch(1);
    private final Thread member = Thread.ofPlatform().daemon().name("millrace-group").unstarted(this::run);
    private final Thread watch = Thread.ofPlatform().daemon().name("millrace-group-watch").unstarted(this::watch);
    private volatile boolean closing;
    private volatile Round round = Round.NONE;
    private volatile SharedValues values;
    /** Why this node is not a member. */
    private final Trouble trouble = new Trouble("waiting to join the group before running connectors");
    private volatile Coordinator coordinator;

    // Guarded by this object's lock.
    private int id = -1;
    private boolean works;
    private Set<Part> own = Set.of();
    private Set<Part> does = Set.of();
    private Set<Part> plan;
    private Map<Part, Integer> places = Map.of();
    /** The parts reported in the last rebalance: assigned to this node, or revoked and still stopping. */
    private Set<Part> told = Set.of();
    private boolean toldThatItWorks;
    /** The plan that this node last assigned as leader. */
    private Set<Part> shared;

    public Group(ClusterSettings cluster, Admin admin, Identity identity) {
        this.cluster = cluster;
        this.admin = admin;
        this.identity = identity;
    }

    /** Starts joining the group in the background. */
    public void start() {
        member.start();
        watch.start();
    }

    /** Blocks until this node has joined for the first time. */
    public void awaitJoined() throws InterruptedException {
        first.await();
    }

    /** Returns in one line why this node is currently not a member, or an empty string if it is one. */
    public String problem() {
        return trouble.reason();
    }

    public int self() {
        return round.self();
    }

    // --- the member thread

    private void run() {
        while (!closing) {
            try {
                if (coordinator == null) {
                    gone.addAll(FormerMember.of(admin, cluster.group(), identity.clientId()));
                    coordinator = Coordinator.open(cluster, identity.clientId(), new Owner());
                }
                turn();
            } catch (WakeupException e) {
                LOG.trace("woken up");
            } catch (RuntimeException e) {
                Thread.interrupted();
                failed(e);
            }
        }
        if (coordinator != null) {
            coordinator.leave();
        }
    }

    private void turn() {
        for (String one = gone.poll(); one != null; one = gone.poll()) {
            coordinator.remove(one);
        }
        // Check on every iteration: a rejoin request made during a rebalance is dropped when the rebalance completes.
        String reason = news();
        if (!reason.isEmpty()) {
            coordinator.requestRejoin(reason);
        }
        if (!coordinator.poll(TURN_MILLIS) && coordinator.isSessionOver()) {
            lost();
            say("group " + cluster.group() + ": the Kafka cluster does not respond");
        }
    }

    private void failed(RuntimeException failure) {
        lost();
        if (failure instanceof Refusal && coordinator != null) {
            // Leave, or this node could become the group leader.
            coordinator.leave();
            coordinator = null;
        }
        say(failure instanceof InconsistentGroupProtocolException ? FormerMember.strangers(admin, cluster.group())
                : "cannot join group " + cluster.group() + ": " + Rights.told(failure, "READ on group " + cluster.group()));
        try {
            Thread.sleep(TURN_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void say(String why) {
        String line = trouble.lasts(why, System.currentTimeMillis());
        if (!line.isEmpty()) {
            LOG.warn(line);
        }
    }

    private void lost() {
        synchronized (this) {
            own = Set.of();
        }
        if (round != Round.NONE) {
            round = Round.NONE;
            tell();
        }
    }

    private void tell() {
        listeners.forEach(Runnable::run);
    }

    /** Returns why the group must rebalance, or an empty string if it need not. */
    private synchronized String news() {
        if (works && !toldThatItWorks) {
            return "this node is ready to run tasks";
        }
        Set<Part> free = new HashSet<>(told);
        free.removeAll(own);
        free.removeAll(does);
        Round now = round;
        boolean leads = now.self() >= 0 && now.leader() == now.self();
        return !free.isEmpty() ? "revoked tasks have stopped" : leads && !Objects.equals(plan, shared) ? "the set of tasks has changed" : "";
    }

    private void wakeIfNews() {
        if (!news().isEmpty()) {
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
    private static final class Refusal extends RuntimeException {

        private static final long serialVersionUID = 1;

        Refusal(String reason) {
            super(reason);
        }
    }

    private final class Owner implements Coordinator.Owner {

        @Override
        public Member member() {
            synchronized (Group.this) {
                Set<Part> ending = new HashSet<>(does);
                ending.removeAll(own);
                told = new HashSet<>(own);
                told.addAll(ending);
                toldThatItWorks = works;
                return new Member(id, identity.http(), identity.machine(), cluster.configs(), works, Sharing.ordered(own), Sharing.ordered(ending));
            }
        }

        @Override
        public Round.Shared lead(String self, Map<String, Member> members) {
            synchronized (Group.this) {
                Round.Shared decided = Leader.decide(self, plan, members);
                places = decided.places();
                shared = plan;
                return decided;
            }
        }

        @Override
        public void joined(int generation, Round next) {
            if (!next.refusal().isEmpty()) {
                throw new Refusal(next.refusal());
            }
            synchronized (Group.this) {
                id = next.self();
                own = Set.copyOf(next.own());
            }
            if (!next.nodes().equals(round.nodes()) || next.leader() != round.leader()) {
                LOG.info("group {}: {} node(s), this is node {}{}", cluster.group(), next.nodes().size(), next.self(),
                        next.leader() == next.self() ? ", the leader" : ", the leader is node " + next.leader());
            }
            round = next;
            String over = trouble.ends(System.currentTimeMillis());
            if (!over.isEmpty()) {
                LOG.info(over);
            }
            first.countDown();
            wakeIfNews();
            tell();
        }

        @Override
        public void lost() {
            Group.this.lost();
        }
    }

    // --- the watch thread

    private void watch() {
        Neighbourhood neighbours = new Neighbourhood(identity.machine(), name -> {
            LOG.info("group {}: a node's process has exited; reassigning its tasks", cluster.group());
            gone.add(name);
            wake();
        });
        try {
            while (!closing) {
                Round now = round;
                neighbours.look(now.nodes().stream().filter(peer -> peer.id() != now.self()).toList());
                if (values == null && now.nodes().size() > 1) {
                    share();
                }
                Thread.sleep(LOOK_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void share() throws InterruptedException {
        try {
            values = SharedValues.open(cluster, admin, this::tell);
            tell();
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            Throwable cause = e instanceof ExecutionException && e.getCause() != null ? e.getCause() : e;
            LOG.warn("group {}: cannot share plugins and jobs with the other nodes, will retry: {}", cluster.group(),
                    Rights.told(cause, "CREATE, READ and WRITE on topic " + SharedValues.topic(cluster.group())));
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
        return round.nodes().stream().map(peer -> new ClusterNode(peer.id(), peer.http(), true)).toList();
    }

    @Override
    public Map<String, byte[]> values(String kind) {
        SharedValues known = values;
        return known == null ? Map.of() : known.of(kind);
    }

    @Override
    public void put(String kind, String name, byte[] value) {
        SharedValues known = values;
        if (known == null) {
            throw new IllegalStateException("this node is the only member of its group");
        }
        known.put(kind, name, value);
    }

    @Override
    public boolean has(String duty) {
        synchronized (duties) {
            duties.add(duty);
        }
        Round now = round;
        return now.self() >= 0 && now.self() == now.leader();
    }

    @Override
    public ClusterNode holder(String duty) {
        Round now = round;
        return nodes().stream().filter(node -> node.id() == now.leader()).findFirst().orElse(null);
    }

    @Override
    public Set<String> duties() {
        synchronized (duties) {
            return Set.copyOf(duties);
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
        wakeIfNews();
    }

    @Override
    public synchronized Set<Part> own() {
        return own;
    }

    @Override
    public void does(Set<Part> parts) {
        synchronized (this) {
            works = true;
            does = Set.copyOf(parts);
        }
        wakeIfNews();
    }

    @Override
    public synchronized Map<Part, Integer> places() {
        return places;
    }

    @Override
    public void close() throws InterruptedException {
        closing = true;
        wake();
        watch.interrupt();
        member.join(TimeUnit.SECONDS.toMillis(2));
        if (values != null) {
            values.close();
        }
    }
}
