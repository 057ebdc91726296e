package io.millrace.sql.job;

import io.millrace.api.broker.Identity;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.DataflowPlanner;
import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Epochs;
import io.millrace.sql.epoch.Timeline;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.operator.SourceOperator;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.TextFormat;
import io.millrace.streams.flow.Chunk;
import io.millrace.streams.flow.InputPartition;
import io.millrace.streams.flow.Layout;
import io.millrace.streams.flow.Output;
import io.millrace.streams.flow.Task;
import io.millrace.streams.flow.Tasks;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.SimpleRecord;

/**
 * Runs the production tasks of views over topics in memory. A seeded scheduler decides which task reads how much, when it
 * commits, and when it is killed and restored from its changelog.
 */
final class SimulatedCluster implements Backend, Host, Epochs, AutoCloseable {

    private final Random random;
    private final StateSpace space;
    private final Map<String, List<List<SimpleRecord>>> topics = new HashMap<>();
    private final Map<RelationName, CatalogEntry.Member> relations = new HashMap<>();
    private final Map<String, Dataflow> dataflows = new HashMap<>();
    private final List<Slot> slots = new ArrayList<>();
    private final Session session = new Session(this, new Caller(null, ""), SqlLimits.DEFAULT);
    /** Later than the times of the tests' records. */
    private long now = Instant.parse("2030-01-01T00:00:00Z").toEpochMilli();

    private final Timeline timeline = new Timeline();
    /** The topic, partition and offset of each record that compaction has removed. */
    private final Set<List<Object>> removed = new HashSet<>();

    private final Map<String, Long> compactedAt = new HashMap<>();

    private long epoch;

    /** For the views that are created from now on. */
    boolean transactional;
    /** Sees each result before compaction can change it. */
    Consumer<EpochRecord.Result> onResult = _ -> {};

    int kills;
    /** For the views that are created from now on. */
    boolean idleAdvance;

    /** For the tasks that start from now on. */
    int advanceRecords = Integer.MAX_VALUE;

    /** A task, with what survives its death. */
    private final class Slot implements Output {
        final String view;
        final Function<Output, Task> factory;
        final Map<TopicPartition, Long> offsets = new HashMap<>();
        final Map<TopicPartition, Integer> delivered = new HashMap<>();
        final List<Runnable> transaction = new ArrayList<>();
        Task task;
        boolean dirty;
        boolean woken;

        Slot(String view, Function<Output, Task> factory) {
            this.view = view;
            this.factory = factory;
            start();
        }

        void start() {
            transaction.clear();
            task = factory.apply(this);
            task.prepare(_ -> Optional.empty());
            task.changelogs()
                    .forEach(changelog -> records(changelog, task.partition(), 0, Integer.MAX_VALUE)
                            .forEach(record -> task.restore(changelog, record)));
            task.begin(Map.of());
            dirty = true;
            task.useWakeup(() -> woken = true);
            for (InputPartition input : task.inputs()) {
                long offset = offsets.getOrDefault(name(input), 0L);
                delivered.put(name(input), (int) offset);
                input.start(offset, () -> delivered.get(name(input)) == end(input), () -> end(input), () -> true);
            }
        }

        @Override
        public void send(String topic, int partition, byte[] key, byte[] value, long time, Iterable<Header> headers) {
            transaction.add(() -> append(topic, partition, key, value));
        }

        @Override
        public LongSupplier sendForOffset(
                String topic, int partition, byte[] key, byte[] value, long time, Iterable<Header> headers) {
            CompletableFuture<Long> offset = new CompletableFuture<>();
            transaction.add(() -> offset.complete(ends(topic).get(partition)));
            send(topic, partition, key, value, time, headers);
            return offset::resultNow;
        }

        static TopicPartition name(InputPartition input) {
            return new TopicPartition(input.topic(), input.partition());
        }

        int end(InputPartition input) {
            return topics.get(input.topic()).get(input.partition()).size();
        }

        void work(int records) {
            for (InputPartition input : task.inputs()) {
                int from = delivered.get(name(input));
                int to = Math.min(end(input), from + records);
                if (to > from) {
                    input.add(new Chunk(
                            records(input.topic(), input.partition(), from, to).iterator(), to));
                    delivered.put(name(input), to);
                }
            }
            dirty |= task.tick(now);
            woken = task.process(records) > 0;
            dirty |= woken;
        }

        /** @param survives false for a kill directly after the commit */
        void commit(boolean survives) {
            task.flush();
            transaction.forEach(Runnable::run);
            transaction.clear();
            task.inputs().forEach(input -> offsets.put(name(input), input.position()));
            dirty = false;
            if (survives) {
                task.committed();
            } else {
                task.close();
                start();
            }
        }

        boolean isAtRest() {
            dirty |= task.tick(now);
            return !dirty && !woken && task.inputs().stream().allMatch(input -> input.position() == end(input));
        }
    }

    SimulatedCluster(Random random, StateSpace space) {
        this.random = random;
        this.space = space;
    }

    void declare(String name, TopicFormat format, List<Column> columns, int partitions) {
        createTopic(format.topic(), partitions);
        relations.put(
                RelationName.of(name),
                new CatalogEntry.Member(
                        new Relation(RelationName.of(name), Relation.Kind.SOURCE, columns, format.keyNames(), null),
                        format));
    }

    private void createTopic(String topic, int partitions) {
        topics.computeIfAbsent(
                topic,
                _ -> Stream.<List<SimpleRecord>>generate(ArrayList::new)
                        .limit(partitions)
                        .toList());
    }

    int partitions(String topic) {
        return topics.get(topic).size();
    }

    void append(String topic, int partition, byte[] key, byte[] value) {
        topics.get(topic)
                .get(partition == Output.BY_KEY ? Math.floorMod(Arrays.hashCode(key), partitions(topic)) : partition)
                .add(new SimpleRecord(now, key, value));
    }

    private Iterable<Record> records(String topic, int partition, int from, int to) {
        List<SimpleRecord> log = topics.get(topic).get(partition);
        Iterable<Record> all = MemoryRecords.withRecords(
                        from,
                        org.apache.kafka.common.compress.Compression.NONE,
                        log.subList(from, Math.min(to, log.size())).toArray(SimpleRecord[]::new))
                .records();
        return StreamSupport.stream(all.spliterator(), false)
                .filter(record -> !removed.contains(List.of(topic, partition, record.offset())))
                .toList();
    }

    void execute(String sql) {
        session.execute(sql).toList();
    }

    /** Kills all tasks. */
    void restart() {
        for (Slot slot : slots) {
            slot.task.close();
            slot.start();
        }
    }

    /** Runs until no task has anything left to read or commit. */
    void settle(double killRate) {
        run(killRate, Integer.MAX_VALUE);
    }

    void run(double killRate, int rounds) {
        List<Slot> busy = new ArrayList<>(slots);
        for (int round = 0; round < rounds && !busy.isEmpty(); round++) {
            Collections.shuffle(busy, random);
            for (Slot slot : busy.subList(0, 1 + random.nextInt(busy.size()))) {
                slot.work(1 + random.nextInt(40));
                if (random.nextDouble() < killRate) {
                    if (random.nextBoolean()) {
                        slot.task.flush();
                    }
                    slot.task.close();
                    slot.start();
                    kills++;
                } else if (random.nextBoolean()) {
                    slot.commit(random.nextDouble() >= killRate);
                }
            }
            busy = new ArrayList<>(
                    slots.stream().filter(slot -> !slot.isAtRest()).toList());
        }
    }

    long now() {
        return now;
    }

    void advanceClock(long millis) {
        now += millis;
    }

    /** Reads a view from its topic, as a query does. */
    List<String> rows(String view) {
        return rows(view, ends(view));
    }

    List<String> rows(String view, List<Long> ends) {
        List<Column> columns = relations.get(RelationName.of(view)).relation().columns();
        return lines(columns, read(view, columns, ends));
    }

    /** Runs a one-time query. */
    List<String> query(String sql) {
        Result result = session.execute(sql);
        return lines(result.columns(), result.toList());
    }

    private List<Object[]> read(String view, List<Column> columns, List<Long> ends) {
        CatalogEntry.Member member = relations.get(RelationName.of(view));
        List<Object[]> rows = new ArrayList<>();
        try (State state = new State(new StateSpace(Path.of("target", "unused"), Long.MAX_VALUE), null)) {
            Context context = new Context(state);
            for (int partition = 0; partition < partitions(view); partition++) {
                boolean appendOnly = member.format().isAppendOnly();
                SourceOperator source = new SourceOperator(
                        partition,
                        new RecordDecoder(member.format(), columns, partition, registry(null)),
                        appendOnly,
                        context,
                        appendOnly ? (row, _) -> rows.add(row) : (_, _) -> {});
                records(view, partition, 0, ends.get(partition).intValue()).forEach(source::read);
                rows.addAll(Result.rows(columns, source.rows()).toList());
            }
            context.requireNoBadRows();
        }
        return rows;
    }

    private static List<String> lines(List<Column> columns, List<Object[]> rows) {
        return rows.stream()
                .map(row -> IntStream.range(0, row.length)
                        .mapToObj(i -> row[i] == null
                                ? "null"
                                : TextFormat.format(columns.get(i).type(), row[i], ZoneOffset.UTC))
                        .collect(Collectors.joining("|")))
                .sorted()
                .toList();
    }

    Problems problems(String view) {
        return tasks(view)
                .map(task -> Problems.decode(task.inputs().getFirst().metadata()))
                .reduce(Problems.NONE, Problems::plus);
    }

    long stateEntries(String view) {
        return tasks(view).mapToLong(Task::stateEntries).sum();
    }

    private Stream<Task> tasks(String view) {
        return slots.stream().filter(slot -> slot.view.equals(view)).map(slot -> slot.task);
    }

    Dataflow dataflow(String view) {
        return dataflows.get(view);
    }

    @Override
    public Result execute(Command command, Execution execution) {
        Command.CreateMaterializedView create = (Command.CreateMaterializedView) command;
        int partitions = Integer.parseInt(create.options().getOrDefault("partitions", "0"));
        Function<Dataflow.Revision, Dataflow> planner = revision -> DataflowPlanner.plan(
                create.plan(),
                name -> new DataflowPlanner.Input(
                        relations.get(name).format(),
                        relations.get(name).relation().columns(),
                        partitions(relations.get(name).format().topic())),
                new DataflowPlanner.Target(create.name().name(), create.columns(), false, partitions),
                create.emitOnWindowClose(),
                revision);
        Dataflow eventual = planner.apply(null);
        boolean covered = !eventual.topics().isEmpty()
                && eventual.topics().stream()
                        .filter(dataflows::containsKey)
                        .allMatch(view -> dataflow(view).isTransactional());
        start(
                transactional && covered && eventual.followsCommits()
                        ? planner.apply(new Dataflow.Revision(0, true, "UTC"))
                        : eventual);
        return Result.done("CREATE MATERIALIZED VIEW");
    }

    /** The tasks get the plan in its stored form. */
    void start(Dataflow dataflow) {
        RowFormat output = dataflow.output();
        String view = output.topic();
        dataflows.put(view, dataflow);
        declare(
                view,
                TopicFormat.own(view, output.appendOnly(), output.keyColumns(), null),
                output.columns(),
                dataflow.partitions());
        ViewFlow flow = new ViewFlow(
                ViewJob.of("job-" + view, new ViewJob("", dataflow, null, 1, 1000, idleAdvance).config()), this);
        Layout layout = flow.layout(this::partitions);
        layout.topics().forEach(topic -> createTopic(topic.name(), topic.partitions()));
        Tasks tasks = flow.begin(this::partitions);
        IntStream.range(0, layout.tasks().size())
                .forEach(stage -> IntStream.range(0, layout.tasks().get(stage))
                        .forEach(partition ->
                                slots.add(new Slot(view, out -> tasks.make(stage, partition, this::partitions, out)))));
    }

    @Override
    public Optional<Relation> find(RelationName name) {
        return Optional.ofNullable(relations.get(name)).map(CatalogEntry.Member::relation);
    }

    @Override
    public List<Relation> relations() {
        return relations.values().stream().map(CatalogEntry.Member::relation).toList();
    }

    @Override
    public Cursor scan(Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution) {
        return Cursor.of(
                read(relation.name().name(), columns, ends(relation.name().name())));
    }

    @Override
    public List<Column> describe(Command command) {
        return List.of();
    }

    /** Ends an epoch after all that the topics have, and returns its number. */
    long endEpoch(List<String> roots) {
        offer(new EpochRecord.Commit(
                "source",
                0,
                roots.stream()
                        .collect(Collectors.toMap(
                                topic -> topic, topic -> ends(topic).getFirst())),
                null));
        return epoch;
    }

    /** Keeps only the last record of each key. */
    void compact(String topic) {
        for (int partition = 0; partition < partitions(topic); partition++) {
            Map<ByteBuffer, Long> last = new HashMap<>();
            for (Record record : records(topic, partition, 0, Integer.MAX_VALUE)) {
                Long replaced = record.hasKey() ? last.put(record.key(), record.offset()) : null;
                if (replaced != null) {
                    removed.add(List.of(topic, partition, replaced));
                }
            }
        }
        compactedAt.put(topic, now++);
    }

    @Override
    public boolean mayBeCompacted(String topic, long ageMillis) {
        return now - ageMillis <= compactedAt.getOrDefault(topic, 0L);
    }

    @Override
    public Optional<RelationName> databaseTable(ViewJob job, TopicFormat format) {
        return timeline.table(format.topic()).map(table -> table.layout().name());
    }

    @Override
    public Epochs epochs() {
        return this;
    }

    @Override
    public Timeline timeline() {
        return timeline;
    }

    @Override
    public String id(String topic) {
        return topic;
    }

    @Override
    public void offer(EpochRecord record) {
        timeline.apply(++epoch, StoredJson.read(StoredJson.write(record), EpochRecord.class));
        if (record instanceof EpochRecord.Result result) {
            onResult.accept(result);
        }
    }

    @Override
    public void requestEpoch(String topic) {}

    @Override
    public List<Long> ends(String topic) {
        return Exprs.map(topics.get(topic), log -> (long) log.size());
    }

    @Override
    public boolean endsBefore(String topic, int partition, long offset) {
        return ends(topic).get(partition) < offset;
    }

    @Override
    public Iterator<Record> read(String topic) {
        throw new UnsupportedOperationException("rebuilds are not simulated");
    }

    @Override
    public StateSpace space() {
        return space;
    }

    @Override
    public int advanceRecords() {
        return advanceRecords;
    }

    @Override
    public RegistryJson registry(Identity principal) {
        return RegistryJson.none();
    }

    @Override
    public Optional<String> denial(ViewJob job) {
        return Optional.empty();
    }

    @Override
    public void close() {
        slots.forEach(slot -> slot.task.close());
    }
}
