package io.millrace.broker.quorum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs several members in one process, with immediate message delivery. */
class QuorumTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** Small sizes, so that snapshots are frequent. */
    private static final Settings SETTINGS = new Settings(100, 300, 600, 200, 1_000, 200);

    @TempDir
    Path directory;

    private final Map<String, Quorum> byAddress = new ConcurrentHashMap<>();
    private final Map<Integer, Quorum> quorums = new ConcurrentHashMap<>();
    private final Map<Integer, Ledger> ledgers = new ConcurrentHashMap<>();

    @AfterEach
    void close() {
        quorums.values().forEach(Quorum::close);
    }

    @Test
    void aSingleVoterStartsFromItsInitialStateAndKeepsAppliedEntries() throws Exception {
        bootstrap("before");
        assertThat(propose(1, "one")).isTrue();
        assertThat(propose(1, "!no")).isFalse();
        assertThat(quorums.get(1).leader()).isEqualTo(OptionalInt.of(1));

        stop(1);
        open(1);

        assertThat(propose(1, "two")).isTrue();
        assertThat(ledgers.get(1).lines()).containsExactly("before", "one", "two");
        assertThat(Quorum.exists(directory.resolve("none"))).isFalse();
    }

    @Test
    void everyMemberCanProposeAndAllApplyTheSameEntries() throws Exception {
        startThreeVoters();
        List<CompletableFuture<Boolean>> proposed = new ArrayList<>();
        for (int number = 0; number < 300; number++) {
            proposed.add(quorums.get(1 + number % 3).propose(bytes("line " + number), TIMEOUT));
        }
        for (CompletableFuture<Boolean> each : proposed) {
            assertThat(each.get(30, TimeUnit.SECONDS)).isTrue();
        }
        awaitUntil(
                "every member has applied every entry",
                () -> ledgers.values().stream()
                        .allMatch(ledger -> ledger.lines().size() == 301));
        assertThat(ledgers.get(2).lines()).isEqualTo(ledgers.get(1).lines());
        assertThat(ledgers.get(3).lines()).isEqualTo(ledgers.get(1).lines());
        awaitUntil(
                "the leader sees that all members have caught up",
                () -> quorums.get(leader()).progress().stream()
                        .allMatch(member ->
                                member.lastIndex() == quorums.get(leader()).appliedIndex()));
        assertThat(quorums.get(leader()).progress())
                .allMatch(member -> System.currentTimeMillis() - member.lastCaughtUp() < TIMEOUT.toMillis());
    }

    @Test
    void aNewLeaderIsElectedAndTheFormerOneCatchesUpByInstallSnapshot() throws Exception {
        startThreeVoters();
        int dead = leader();
        stop(dead);
        int other = dead % 3 + 1;
        for (int number = 0; number < 100; number++) {
            propose(other, "without the former leader " + number);
        }
        assertThat(leader()).isNotEqualTo(dead);

        open(dead);

        assertThat(propose(dead, "back")).isTrue();
        awaitUntil(
                "the other member has applied the entry",
                () -> ledgers.get(other).lines().contains("back"));
        assertThat(ledgers.get(dead).lines())
                .hasSize(102)
                .isEqualTo(ledgers.get(other).lines());
        assertThat(ledgers.get(dead).restoreCount())
                .as("snapshots restored, including one from InstallSnapshot")
                .isGreaterThan(1);
    }

    @Test
    void aNodeThatLostItsDiskComesBackAsAnotherMember() throws Exception {
        startThreeVoters();
        stop(3);
        delete(directory(3));
        Member next = member(3, 33);
        join(next);
        quorums.get(1).addMember(next).get(30, TimeUnit.SECONDS);
        assertThat(quorums.get(1).members()).hasSize(3).contains(next);
        assertThat(propose(3, "new disk")).isTrue();
        assertThat(Quorum.self(directory(3)).orElseThrow().id()).isEqualTo(next.id());
    }

    @Test
    void theOnlyVoterRecoversLostEntriesFromItsLearner() throws Exception {
        bootstrap("before");
        Member learner = member(2, 2).withVoter(false);
        join(learner);
        quorums.get(1).addMember(learner).get(30, TimeUnit.SECONDS);
        propose(2, "acknowledged");
        stop(1);
        byte[] log = Files.readAllBytes(directory(1).resolve("log"));
        log[log.length - 1] ^= 1;
        Files.write(directory(1).resolve("log"), log);

        open(1);

        propose(1, "after");
        assertThat(ledgers.get(1).lines()).containsExactly("before", "acknowledged", "after");
    }

    @Test
    void resigningTransfersLeadership() throws Exception {
        startThreeVoters();
        int former = leader();
        quorums.get(former).resign().get(30, TimeUnit.SECONDS);
        awaitUntil(
                "another member is the leader",
                () -> quorums.values().stream()
                        .allMatch(quorum -> quorum.leader().orElse(former) != former));
        stop(former == 1 ? 2 : 1);
        propose(3, "after that");
    }

    @Test
    void theLeaderItselfCanBeRemovedAndTheOnlyVoterCannot() throws Exception {
        startThreeVoters();
        int former = leader();
        int other = former % 3 + 1;
        quorums.get(other).removeMember(former).get(30, TimeUnit.SECONDS);
        assertThat(quorums.get(other).members()).hasSize(2).noneMatch(member -> member.node() == former);
        propose(other, "two are left");
        int last = (former + 1) % 3 + 1;
        quorums.get(other).removeMember(last).get(30, TimeUnit.SECONDS);
        assertThatThrownBy(() -> quorums.get(other).removeMember(other).get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IllegalArgumentException.class);
        propose(other, "one is left");
    }

    @Test
    void aMemberRemovedWhileDownLearnsOfItsRemoval() throws Exception {
        startThreeVoters();
        stop(3);
        quorums.get(1).removeMember(3).get(30, TimeUnit.SECONDS);
        open(3);
        awaitUntil(
                "the member knows of its removal",
                () -> !quorums.get(3).members().isEmpty()
                        && quorums.get(3).members().stream().noneMatch(member -> member.node() == 3));
        propose(1, "undisturbed");
    }

    @Test
    void otherMembersLearnAChangedAddress() throws Exception {
        startThreeVoters();
        stop(2);
        Member moved = member(2, 2).withAddress("elsewhere:2");
        start(moved, Quorum.open(directory(2), moved, SETTINGS, FileChannel::open, ledger(2), this::send));
        assertThat(propose(2, "moved")).isTrue();
        awaitUntil(
                "the new address is in the log", () -> quorums.get(1).members().contains(moved));
    }

    @Test
    void withoutAMajorityProposalsTimeOutAndCheckQuorumDeposesTheLeader() throws Exception {
        startThreeVoters();
        int survivor = leader();
        stop(survivor % 3 + 1);
        stop((survivor + 1) % 3 + 1);
        assertThatThrownBy(() -> quorums.get(survivor)
                        .propose(bytes("alone"), Duration.ofMillis(50))
                        .get(30, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(TimeoutException.class);
        awaitUntil(
                "the leader steps down",
                () -> quorums.get(survivor).leader().isEmpty()
                        && !ledgers.get(survivor).isLeader());
        CompletableFuture<Boolean> open = quorums.get(survivor).propose(bytes("later"), TIMEOUT);
        quorums.get(survivor).close();
        assertThatThrownBy(() -> open.get(30, TimeUnit.SECONDS)).hasCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void aMemberRecoversFromAFullDiskAndAFailedFsync() throws Exception {
        bootstrap("before");
        stop(1);
        SmallDisk disk = new SmallDisk(10_000);
        start(member(1, 1), Quorum.open(directory(1), member(1, 1), SETTINGS, disk, ledger(1), this::send));
        propose(1, "fits");

        disk.freeBytes.set(30);
        CompletableFuture<Boolean> pending = quorums.get(1).propose(bytes("does not fit"), TIMEOUT);
        awaitUntil("the leader steps down", () -> quorums.get(1).leader().isEmpty());
        assertThat(pending).isNotDone();
        disk.freeBytes.set(1_000_000);
        assertThat(pending.get(30, TimeUnit.SECONDS)).isTrue();

        disk.isSyncBroken = true;
        pending = quorums.get(1).propose(bytes("not synced"), TIMEOUT);
        awaitUntil("the leader steps down again", () -> quorums.get(1).leader().isEmpty());
        disk.isSyncBroken = false;
        assertThat(pending.get(30, TimeUnit.SECONDS)).isTrue();

        stop(1);
        open(1);
        propose(1, "after");
        assertThat(ledgers.get(1).lines()).containsExactly("before", "fits", "does not fit", "not synced", "after");
    }

    @Test
    void aLeaderWhoseDiskHangsLosesItsLease() throws Exception {
        startThreeVoters();
        Map<Integer, SmallDisk> disks =
                Map.of(1, new SmallDisk(1 << 20), 2, new SmallDisk(1 << 20), 3, new SmallDisk(1 << 20));
        disks.forEach((node, disk) -> {
            stop(node);
            start(
                    member(node, node),
                    Quorum.open(directory(node), member(node, node), SETTINGS, disk, ledger(node), this::send));
        });
        awaitUntil("a leader holds the lease", () -> quorums.values().stream().anyMatch(Quorum::isLeader));
        int former = leader();
        disks.get(former).sync = new CompletableFuture<>();
        CompletableFuture<Boolean> pending = quorums.get(former).propose(bytes("waits for the disk"), TIMEOUT);
        try {
            awaitUntil(
                    "another member is the leader",
                    () -> quorums.keySet().stream()
                            .anyMatch(
                                    node -> node != former && quorums.get(node).isLeader()));
            awaitUntil(
                    "the former leader's lease has expired",
                    () -> !quorums.get(former).isLeader());
            assertThat(pending).isNotDone();
        } finally {
            disks.get(former).sync.complete(null);
        }
        assertThat(pending.get(30, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void largeEntriesAreReplicatedAndOversizedOnesRejected() throws Exception {
        startThreeVoters();
        byte[] large = new byte[Settings.MAX_ENTRY_BYTES];
        large[0] = '!';
        assertThat(quorums.get(leader() % 3 + 1).propose(large, TIMEOUT).get(30, TimeUnit.SECONDS))
                .isFalse();
        assertThatThrownBy(() -> quorums.get(1)
                        .propose(new byte[Settings.MAX_ENTRY_BYTES + 1], TIMEOUT)
                        .get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void malformedMessagesAreDropped() throws Exception {
        bootstrap("before");
        quorums.get(1).receive(new byte[0]);
        quorums.get(1).receive(new byte[100]);
        quorums.get(1).receive(Frame.of(new byte[100]).array());
        assertThat(propose(1, "goes on")).isTrue();
    }

    private void startThreeVoters() throws Exception {
        bootstrap("before");
        for (int node = 2; node <= 3; node++) {
            Member member = member(node, node);
            join(member);
            quorums.get(node - 1).addMember(member).get(30, TimeUnit.SECONDS);
        }
        awaitUntil(
                "all members know the leader",
                () -> quorums.values().stream()
                        .allMatch(quorum ->
                                quorum.leader().isPresent() && quorum.members().size() == 3));
    }

    private void bootstrap(String state) {
        Member self = member(1, 1);
        start(
                self,
                Quorum.create(
                        directory(1),
                        self,
                        Quorum.initialSnapshot(self, bytes(state)),
                        SETTINGS,
                        ledger(1),
                        this::send));
    }

    private void join(Member member) {
        start(
                member,
                Quorum.create(
                        directory(member.node()), member, Snapshot.NONE, SETTINGS, ledger(member.node()), this::send));
    }

    private void open(int node) {
        Member self = Quorum.self(directory(node)).orElseThrow();
        start(self, Quorum.open(directory(node), self, SETTINGS, FileChannel::open, ledger(node), this::send));
    }

    private void start(Member member, Quorum quorum) {
        quorums.put(member.node(), quorum);
        byAddress.put(member.address(), quorum);
    }

    private void stop(int node) {
        Quorum quorum = quorums.remove(node);
        byAddress.values().remove(quorum);
        quorum.close();
    }

    private Ledger ledger(int node) {
        ledgers.put(node, new Ledger());
        return ledgers.get(node);
    }

    private void send(Member to, byte[] message) {
        Quorum receiver = byAddress.get(to.address());
        if (receiver != null) {
            receiver.receive(message);
        }
    }

    private boolean propose(int node, String line) throws Exception {
        return quorums.get(node).propose(bytes(line), TIMEOUT).get(40, TimeUnit.SECONDS);
    }

    private int leader() {
        AtomicInteger leader = new AtomicInteger();
        awaitUntil("a leader is elected", () -> {
            quorums.keySet().stream()
                    .filter(node -> ledgers.get(node).isLeader())
                    .forEach(leader::set);
            return leader.get() != 0;
        });
        return leader.get();
    }

    private Path directory(int node) {
        return directory.resolve("node" + node);
    }

    private static Member member(int node, long id) {
        return new Member(node, new Uuid(7, id), "node" + node + ":9092", true);
    }

    private static byte[] bytes(String line) {
        return line.getBytes(StandardCharsets.UTF_8);
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private static void awaitUntil(String description, BooleanSupplier condition) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(System.nanoTime())
                    .as("timed out waiting until %s", description)
                    .isLessThan(deadline);
            LockSupport.parkNanos(100_000);
        }
    }
}
