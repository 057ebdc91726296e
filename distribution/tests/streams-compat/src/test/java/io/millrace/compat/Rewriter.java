package io.millrace.compat;

import io.millrace.hosted.task.EngineStreamTask;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.TopologyTestDriver;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.ProcessorStateManager;
import org.apache.kafka.streams.processor.internals.StreamTask;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.SessionStore;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.WindowStore;

/** Writes modified copies of classes to a directory that precedes the originals on the class path. */
final class Rewriter {

    static final String CLUSTER = "org.apache.kafka.streams.integration.utils.EmbeddedKafkaCluster";

    /** The classes with which {@link #CLUSTER} starts Kafka's brokers. */
    private static final Pattern BROKER_KIT = Pattern.compile("org/apache/kafka/(common/test|server/fault)/.*");

    private static final Set<String> CLUSTER_HOOKS = Set.of("bootstrapServers", "brokers", "startup");
    private static final Set<String> UTILITY_HOOKS = Set.of("getStateListener", "waitForCompletion");
    private static final String TASK = "io.millrace.hosted.task.TopologyTask";
    private static final List<String> HEAP_STORES = List.of(
            "io.millrace.hosted.store.HeapKeyValueStore",
            "io.millrace.hosted.store.HeapWindowStore",
            "io.millrace.hosted.store.HeapSessionStore");
    private static final Pattern STORE_ACCESS =
            Pattern.compile("(get|put|putAll|delete|all|range|prefixScan|restore|(fetch|find|backward|reverse).*)");

    private final ClassLoader source;
    private final Path target;
    private final ClassFile classFile;

    Rewriter(ClassLoader source, Path target) {
        this.source = source;
        this.target = target;
        this.classFile =
                ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(ClassHierarchyResolver.ofResourceParsing(source)
                        // Some tests refer to classes of Kafka's broker and tools, which are absent.
                        .orElse(_ -> ClassHierarchyResolver.ClassHierarchyInfo.ofClass(ConstantDescs.CD_Object))
                        .cached()));
    }

    /** Makes the engine report to {@link Evidence}. */
    void recordEvidence() throws IOException {
        // The overload that passes a record to its source node.
        Predicate<MethodModel> runsProcessor = method -> method.methodName().equalsString("punctuate")
                || method.methodName().equalsString("process")
                        && method.methodTypeSymbol().parameterCount() > 1;
        rewrite(TASK, ClassTransform.transformingMethodBodies(runsProcessor, new ReportOnEntry()));
        for (String store : HEAP_STORES) {
            rewrite(
                    store,
                    ClassTransform.transformingMethodBodies(
                            method -> STORE_ACCESS.matcher(method.methodName()).matches(), new ReportOnEntry()));
        }
    }

    /** Makes {@link TopologyTestDriver} run its topology on Millrace's engine, with the driver's clock. */
    void replaceTestDriverTask() throws IOException {
        rewrite(
                TopologyTestDriver.class.getName(),
                ClassTransform.transformingMethodBodies(construct(StreamTask.class, EngineStreamTask.class)
                        .andThen(construct(ProcessorStateManager.class, EngineStreamTask.Stores.class))
                        .andThen(hook(
                                Hooks.class,
                                InternalTopologyBuilder.class,
                                "buildTopology",
                                InternalTopologyBuilder.class))));
        rewrite(TASK, ClassTransform.transformingMethodBodies((code, element) -> {
            if (element instanceof InvokeInstruction call && calls(call, System.class, "currentTimeMillis")) {
                code.invokestatic(describe(EngineStreamTask.class), "currentTimeMillis", call.typeSymbol());
            } else {
                code.with(element);
            }
        }));
    }

    /** Makes the given tests build heap stores. */
    void replaceStores(Collection<String> tests) throws IOException {
        CodeTransform transform = hook(Hooks.class, StoreBuilder.class, "build", StoreBuilder.class)
                .andThen(hook(Hooks.class, KeyValueStore.class, "commit", StateStore.class))
                .andThen(hook(Hooks.class, WindowStore.class, "commit", StateStore.class))
                .andThen(hook(Hooks.class, SessionStore.class, "commit", StateStore.class))
                .andThen(hook(Hooks.class, SessionStore.class, "close", StateStore.class));
        for (String test : tests) {
            rewrite(test, ClassTransform.transformingMethodBodies(transform));
        }
    }

    /** Makes {@link #CLUSTER} use the node, and start no brokers of its own. Their objects become null. */
    void replaceCluster() throws IOException {
        rewrite(CLUSTER, ClassTransform.transformingMethodBodies((code, element) -> {
            switch (element) {
                case NewObjectInstruction create
                when BROKER_KIT.matcher(create.className().name()).matches() -> code.aconst_null();
                // The constructor passes the broker settings to the kit with forEach and a lambda.
                case InvokeDynamicInstruction lambda
                when BROKER_KIT.matcher(lambda.type()).find() -> {}
                case InvokeInstruction call when calls(call, Properties.class, "forEach") -> code.pop2();
                case InvokeInstruction call
                when BROKER_KIT.matcher(call.owner().name()).matches() -> {
                    // The receiver and each argument take one slot.
                    for (int i = 0; i <= call.typeSymbol().parameterCount(); i++) {
                        code.pop();
                    }
                    if (CLUSTER_HOOKS.contains(call.name().stringValue())) {
                        code.invokestatic(describe(NodeHooks.class), call.name().stringValue(), call.typeSymbol());
                    } else if (!call.typeSymbol().returnType().equals(ConstantDescs.CD_void)) {
                        code.aconst_null();
                    }
                }
                default -> code.with(element);
            }
        }));
    }

    /** Passes the settings, starts and state listeners of the classes' {@code KafkaStreams} through {@link NodeHooks}. */
    void observeKafkaStreams(Collection<String> classes) throws IOException {
        ClassDesc properties = describe(Properties.class);
        CodeTransform transform = hook(NodeHooks.class, KafkaStreams.class, "start", KafkaStreams.class)
                .andThen(hook(NodeHooks.class, KafkaStreams.class, "setStateListener", KafkaStreams.class))
                .andThen((code, element) -> {
                    switch (element) {
                        case InvokeInstruction call
                        when calls(call, KafkaStreams.class, ConstantDescs.INIT_NAME)
                                && call.typeSymbol().parameterList().getLast().equals(properties) ->
                            code.invokestatic(
                                            describe(NodeHooks.class),
                                            "settings",
                                            MethodTypeDesc.of(properties, properties))
                                    .with(call);
                        case InvokeInstruction call
                        when call.opcode() == Opcode.INVOKESTATIC
                                && UTILITY_HOOKS.contains(call.name().stringValue()) ->
                            code.invokestatic(
                                    describe(NodeHooks.class), call.name().stringValue(), call.typeSymbol());
                        default -> code.with(element);
                    }
                });
        for (String name : classes) {
            rewrite(name, ClassTransform.transformingMethodBodies(transform));
        }
    }

    /** Instantiates a subclass with the same constructor parameters instead of the original. */
    private static <T> CodeTransform construct(Class<T> original, Class<? extends T> subclass) {
        return (code, element) -> {
            switch (element) {
                case NewObjectInstruction create
                when create.className().asSymbol().equals(describe(original)) -> code.new_(describe(subclass));
                case InvokeInstruction call
                when calls(call, original, ConstantDescs.INIT_NAME) ->
                    code.invokespecial(describe(subclass), ConstantDescs.INIT_NAME, call.typeSymbol());
                default -> code.with(element);
            }
        };
    }

    /** Redirects an instance method to the static method of the same name in the class {@code hooks}. */
    private static CodeTransform hook(Class<?> hooks, Class<?> owner, String method, Class<?> receiver) {
        return (code, element) -> {
            if (element instanceof InvokeInstruction call && calls(call, owner, method)) {
                code.invokestatic(
                        describe(hooks), method, call.typeSymbol().insertParameterTypes(0, describe(receiver)));
            } else {
                code.with(element);
            }
        };
    }

    private static boolean calls(InvokeInstruction call, Class<?> owner, String method) {
        return call.owner().asSymbol().equals(describe(owner)) && call.name().equalsString(method);
    }

    private static ClassDesc describe(Class<?> type) {
        return ClassDesc.of(type.getName());
    }

    private void rewrite(String className, ClassTransform transform) throws IOException {
        String resource = className.replace('.', '/') + ".class";
        Path copy = target.resolve(resource);
        ClassModel model;
        try (InputStream in = Files.exists(copy) ? Files.newInputStream(copy) : source.getResourceAsStream(resource)) {
            model = classFile.parse(in.readAllBytes());
        }
        Files.createDirectories(copy.getParent());
        Files.write(copy, classFile.transformClass(model, transform));
    }

    private static final class ReportOnEntry implements CodeTransform {

        @Override
        public void atStart(CodeBuilder code) {
            code.invokestatic(describe(Evidence.class), "engineRan", ConstantDescs.MTD_void);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            code.with(element);
        }
    }
}
