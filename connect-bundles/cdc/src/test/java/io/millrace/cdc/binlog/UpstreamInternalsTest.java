package io.millrace.cdc.binlog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.debezium.connector.base.ChangeEventQueue;
import io.debezium.connector.binlog.jdbc.BinlogConnectorConnection;
import io.debezium.connector.binlog.jdbc.BinlogFieldReader;
import io.debezium.connector.mariadb.MariaDbDatabaseSchema;
import io.debezium.connector.mariadb.MariaDbReadOnlyIncrementalSnapshotChangeEventSource;
import io.debezium.connector.mariadb.MariaDbSnapshotChangeEventSource;
import io.debezium.connector.mariadb.jdbc.MariaDbConnection;
import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.connection.MessageDecoder;
import io.debezium.pipeline.ChangeEventSourceCoordinator;
import io.debezium.pipeline.EventDispatcher;
import io.debezium.pipeline.source.snapshot.incremental.ChunkQueryBuilder;
import io.debezium.pipeline.source.spi.SnapshotChangeEventSource;
import io.debezium.relational.Table;
import io.debezium.relational.TableSchemaBuilder;
import io.debezium.relational.Tables;
import io.debezium.relational.ValueConverterProvider;
import io.debezium.relational.ddl.DdlParser;
import io.debezium.relational.history.SchemaHistory;
import io.millrace.cdc.ProductClasses;
import io.millrace.cdc.TaskContexts;
import io.millrace.cdc.TaskStopper;
import io.millrace.cdc.binlog.hook.LogSignals;
import io.millrace.cdc.stream.LowLatencyTask;
import io.millrace.cdc.type.TypeRegistryConnections;
import io.millrace.cdc.type.UncheckedStruct;
import io.millrace.database.mysql.MysqlAddress;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Driver;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ScheduledExecutorService;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.source.SourceConnector;
import org.apache.kafka.connect.source.SourceTask;
import org.apache.kafka.connect.source.SourceTaskContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.postgresql.core.PGStream;

/**
 * Resolves everything that this module reaches by reflection, through the module's own lookups. The compiler does not
 * check these, and several fall back silently when an upgrade breaks them. Debezium's MySQL connector is not on the
 * test class path; it shares the base classes of the MariaDB connector.
 */
class UpstreamInternalsTest {

    private static final String FIX = "%s no longer matches the library; find the member's successor in the library's"
            + " new source and update that lookup";
    private static final Pattern LOOKUP = Pattern.compile(
            "java/lang/Class\\.(forName|get(Declared)?(Field|Method|Constructor)s?)"
                    + "|java/lang/invoke/MethodHandles\\$Lookup\\.find.*|java/lang/reflect/Proxy\\.newProxyInstance|.*\\.loadClass");

    private final DebeziumPlugin plugin = DebeziumPlugin.of(ServerKind.MARIADB);

    private record Expected(Class<?> owner, Class<?> type) {}

    @Test
    void everyClassThatUsesReflectionIsCoveredHere() {
        Set<String> users = new TreeSet<>();
        for (ClassModel type : ProductClasses.all()) {
            for (PoolEntry entry : type.constantPool()) {
                if (entry instanceof MemberRefEntry call
                        && LOOKUP.matcher(call.owner().asInternalName() + "." + call.name())
                                .matches()) {
                    users.add(type.thisClass().asSymbol().displayName());
                }
            }
        }
        assertThat(users)
                .as("the classes that use reflection. For a new one, add a test of its lookup to this class, then"
                        + " list it")
                .containsExactlyInAnyOrder(
                        "DebeziumPlugin",
                        "ExactSelect",
                        "HookClassLoader",
                        "Internals",
                        "LogSignals",
                        "LowLatencyConnection",
                        "RelationMessages",
                        "TaskContexts",
                        "TaskStopper",
                        "TolerantParser",
                        "TypeRegistryConnections",
                        "UncheckedStruct");
    }

    @ParameterizedTest
    @EnumSource(Internals.class)
    void privateFieldsOfTheBinlogConnectorExist(Internals member) {
        Expected expected = switch (member) {
            case TASK_CONNECTION -> new Expected(binlogTask(), BinlogConnectorConnection.class);
            case TASK_COORDINATOR -> new Expected(binlogTask(), ChangeEventSourceCoordinator.class);
            case SNAPSHOT_SOURCE -> new Expected(ChangeEventSourceCoordinator.class, SnapshotChangeEventSource.class);
            case LOCK_KEEP_ALIVE_EXECUTOR ->
                new Expected(MariaDbSnapshotChangeEventSource.class, ScheduledExecutorService.class);
            case CHUNK_QUERY_BUILDER ->
                new Expected(MariaDbReadOnlyIncrementalSnapshotChangeEventSource.class, ChunkQueryBuilder.class);
            case SCHEMA_BUILDER -> new Expected(MariaDbDatabaseSchema.class, TableSchemaBuilder.class);
            case VALUE_CONVERTER_PROVIDER -> new Expected(TableSchemaBuilder.class, ValueConverterProvider.class);
            case DDL_PARSER -> new Expected(MariaDbDatabaseSchema.class, DdlParser.class);
            case DISPATCHER_QUEUE -> new Expected(EventDispatcher.class, ChangeEventQueue.class);
            case FIELD_READER -> new Expected(MariaDbConnection.class, BinlogFieldReader.class);
        };
        String lookup = "Internals." + member;
        Field field = resolve(lookup, () -> member.field(expected.owner()));
        assertThat(field.getType()).as(FIX, lookup).isEqualTo(expected.type());
        assertThat(Modifier.isStatic(field.getModifiers())
                        || field.getDeclaringClass().isRecord())
                .as(
                        "whether %s has become a static or record field, which reflection cannot set; find another"
                                + " hook",
                        lookup)
                .isFalse();
    }

    @Test
    void bothKindsOfTaskHaveTheInternalPollMethod() {
        for (Class<? extends SourceTask> task : List.of(LowLatencyTask.class, binlogTask())) {
            Method poll = resolve("TaskStopper.pollMethod", () -> TaskStopper.pollMethod(task));
            assertThat(poll.getReturnType()).as(FIX, "TaskStopper.pollMethod").isEqualTo(List.class);
        }
    }

    @Test
    void thePostgresDriversSocketIsAccessible() {
        String lookup = "LowLatencyConnection.streamField";
        Field field = (Field) resolve(
                lookup, () -> call(sibling(LowLatencyTask.class, "LowLatencyConnection"), "streamField"));
        assertThat(field.getType()).as(FIX, lookup).isEqualTo(PGStream.class);
    }

    @Test
    void debeziumsMessageDecoderIsAccessible() {
        String lookup = "RelationMessages.decoderField";
        Field field =
                (Field) resolve(lookup, () -> call(sibling(LowLatencyTask.class, "RelationMessages"), "decoderField"));
        assertThat(field.getType()).as(FIX, lookup).isEqualTo(MessageDecoder.class);
    }

    @Test
    void debeziumsQueryOfTypesHasTheTextThatIsCorrected() throws ReflectiveOperationException {
        assertThat((String) constant(TypeRegistry.class, "SQL_TYPES"))
                .as(FIX, "TypeRegistryConnections.ORIGINAL")
                .contains((String) constant(TypeRegistryConnections.class, "ORIGINAL"));
    }

    /** The fallback validates, so it would reject the value. */
    @Test
    void uncheckedStructWritesConnectsValuesDirectly() {
        Schema schema =
                SchemaBuilder.struct().field("number", Schema.INT32_SCHEMA).build();
        Object value = resolve(
                "UncheckedStruct.VALUES",
                () -> UncheckedStruct.copyOf(new UncheckedStruct(schema).set("number", "invalid"))
                        .get("number"));
        assertThat(value).as(FIX, "UncheckedStruct.VALUES").isEqualTo("invalid");
    }

    @Test
    void debeziumExposesItsStreamingSource() throws Exception {
        assertThat(constant(LogSignals.class, "EXPOSES_STREAMING_SOURCE"))
                .as(FIX, "LogSignals.EXPOSES_STREAMING_SOURCE")
                .isEqualTo(true);
    }

    @Test
    void theDdlParserHasTheMethodsThatItsProxyIntercepts() throws Exception {
        Class<?> parser = sibling(LogSignals.class, "TolerantParser");
        Object parse = constant(parser, "PARSE");
        String setCurrent = (String) constant(parser, "SET_CURRENT_PREFIX");
        assertThat(Stream.of(DdlParser.class.getMethods())
                        .filter(method -> method.getName().equals(parse)))
                .as(FIX, "TolerantParser.PARSE")
                .map(method -> List.of(method.getParameterTypes()))
                .containsOnly(List.of(String.class, Tables.class));
        assertThat(Stream.of(DdlParser.class.getMethods())
                        .filter(method -> method.getName().startsWith(setCurrent)))
                .as(FIX, "TolerantParser.SET_CURRENT_PREFIX")
                .map(method -> List.of(method.getParameterTypes()))
                .containsOnly(List.of(String.class));
    }

    @Test
    void everyChunkQueryTakesItsTableAsTheSecondArgument() {
        assertThat(Stream.of(ChunkQueryBuilder.class.getMethods())
                        .filter(method -> method.getReturnType() == String.class))
                .as(FIX, "the proxy in ExactSelect.installIn")
                .isNotEmpty()
                .allMatch(method -> method.getParameterCount() > 1 && method.getParameterTypes()[1] == Table.class);
    }

    /** The wrapped context is null, so a call that the proxy does not intercept fails. */
    @Test
    void taskContextProxiesInterceptTheirMethods() {
        Map<String, String> settings = Map.of("name", "value");
        SourceTaskContext context = TaskContexts.withoutOffsets(null, settings);
        assertThat(resolve("TaskContexts.withoutOffsets", context::configs)).isSameAs(settings);
        assertThat(resolve("TaskContexts.withoutOffsets", context::offsetStorageReader))
                .isNotNull();
        SourceTaskContext mapped = TaskContexts.withMappedOffsets(null, offset -> offset);
        assertThat(resolve("TaskContexts.withMappedOffsets", mapped::offsetStorageReader))
                .isNotNull();
    }

    @Test
    void classesOfThePluginAreFoundByName() {
        resolve(
                "ServerKind.connectorClass",
                () -> plugin.newInstance(plugin.kind().connectorClass(), SourceConnector.class));
        resolve(
                "RepeatedSnapshot.TEMPORARY_HISTORY",
                () -> plugin.newInstance(RepeatedSnapshot.TEMPORARY_HISTORY, SchemaHistory.class));
        assertThat(resolve("MysqlAddress.driver", MysqlAddress::driver)).isInstanceOf(Driver.class);
    }

    @Test
    void ourHooksAreFoundByName() throws Exception {
        assertThatCode(plugin::signalMethod)
                .as("update DebeziumPlugin.signalMethod")
                .doesNotThrowAnyException();
        BinlogConfig config =
                BinlogConfig.of(Map.of(BinlogConfig.URL, "mariadb://127.0.0.1/db", "topic.name.escape", "true"));
        for (String setting : List.of("post.processors.millrace.type", "topic.naming.strategy")) {
            assertThatCode(() -> plugin.loader().loadClass(config.debezium().get(setting)))
                    .as("update the class name in the setting %s", setting)
                    .doesNotThrowAnyException();
        }
        List<Path> services;
        try (Stream<Path> files = Files.walk(Path.of("src/main/resources"))) {
            services =
                    files.filter(file -> file.getParent().endsWith("services")).toList();
        }
        assertThat(services).isNotEmpty();
        for (Path file : services) {
            for (String provider : Files.readAllLines(file)) {
                assertThatCode(() -> plugin.loader()
                                .loadClass(provider)
                                .asSubclass(plugin.loader()
                                        .loadClass(file.getFileName().toString())))
                        .as("update the name or the contents of %s", file)
                        .doesNotThrowAnyException();
            }
        }
    }

    private Class<? extends SourceTask> binlogTask() {
        return resolve(
                        "ServerKind.taskClass",
                        () -> plugin.newInstance(plugin.kind().taskClass(), SourceTask.class))
                .getClass();
    }

    private static <T> T resolve(String lookup, Callable<T> action) {
        try {
            return action.call();
        } catch (Exception e) {
            throw new AssertionError(FIX.formatted(lookup), e);
        }
    }

    // These reach our own private lookups, which are spread over several packages.

    private static Class<?> sibling(Class<?> type, String name) throws ClassNotFoundException {
        return Class.forName(type.getPackageName() + "." + name);
    }

    private static Object call(Class<?> type, String name) throws ReflectiveOperationException {
        Method method = type.getDeclaredMethod(name);
        method.setAccessible(true);
        return method.invoke(null);
    }

    private static Object constant(Class<?> type, String name) throws ReflectiveOperationException {
        Field field = type.getDeclaredField(name);
        field.setAccessible(true);
        return field.get(null);
    }
}
