package io.millrace.hosted.process;

import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Decides which of a program's calls are replaced, and which create something that must be released. Pure. */
final class Redirections {

    static final ClassDesc CALLS = ClassDesc.of(ProgramCalls.class.getName());

    private static final ClassDesc SIGNAL = ClassDesc.of("sun.misc.Signal");
    private static final Set<ClassDesc> CONFIGS = types("java.util.Map", "java.util.Properties");

    private static final Set<ClassDesc> CLIENTS = types(
            "org.apache.kafka.clients.producer.KafkaProducer",
            "org.apache.kafka.clients.consumer.KafkaConsumer",
            "org.apache.kafka.clients.consumer.KafkaShareConsumer");

    /** {@link Resources} knows how to release each of these. */
    private static final Set<ClassDesc> RESOURCES = types(
            "java.net.ServerSocket",
            "java.net.Socket",
            "java.net.DatagramSocket",
            "java.nio.channels.ServerSocketChannel",
            "java.nio.channels.SocketChannel",
            "java.nio.channels.DatagramChannel",
            "java.nio.channels.AsynchronousServerSocketChannel",
            "java.nio.channels.Selector",
            "java.nio.channels.spi.AbstractSelector",
            "com.sun.net.httpserver.HttpServer",
            "com.sun.net.httpserver.HttpsServer",
            "java.util.Timer",
            "java.util.concurrent.ExecutorService",
            "java.util.concurrent.ScheduledExecutorService",
            "java.util.concurrent.ThreadPoolExecutor",
            "java.util.concurrent.ScheduledThreadPoolExecutor",
            "java.util.concurrent.ForkJoinPool");

    private static final List<String> JDK_PACKAGES = List.of("java.", "javax.", "com.sun.");
    private static final List<String> FACTORY_PREFIXES = List.of("new", "open", "create", "accept");
    private static final Map<Call, Call> REPLACEMENTS = replacements();

    private Redirections() {}

    private static Set<ClassDesc> types(String... names) {
        return Stream.of(names).map(ClassDesc::of).collect(Collectors.toUnmodifiableSet());
    }

    private static Map<Call, Call> replacements() {
        Map<Call, Call> replacements = new HashMap<>();
        for (Class<?> source : List.of(ProgramCalls.class, RemovedMethods.class)) {
            for (Method method : source.getDeclaredMethods()) {
                Replaces replaced = method.getAnnotation(Replaces.class);
                MethodTypeDesc type = typeOf(method);
                Call replacement = new Call(ClassDesc.of(source.getName()), method.getName(), type);
                if (replaced != null) {
                    replacements.put(
                            new Call(
                                    ClassDesc.of(replaced.value().getName()),
                                    method.getName(),
                                    replaced.instance() ? type.dropParameterTypes(0, 1) : type),
                            replacement);
                } else if (method.getName().equals("createAdminClient")) {
                    // Only the return type distinguishes these from Admin.create, so they need another name here.
                    for (String owner : List.of("AdminClient", "KafkaAdminClient")) {
                        replacements.put(
                                new Call(ClassDesc.of("org.apache.kafka.clients.admin", owner), "create", type),
                                replacement);
                    }
                }
            }
        }
        return Map.copyOf(replacements);
    }

    static MethodTypeDesc typeOf(Method method) {
        return MethodType.methodType(method.getReturnType(), method.getParameterTypes())
                .describeConstable()
                .orElseThrow();
    }

    static boolean affects(Call call) {
        return REPLACEMENTS.containsKey(call) || isSignalHandler(call) || createsResource(call);
    }

    /** Returns the static method to call instead, or null. */
    static Call replacement(Call call) {
        return REPLACEMENTS.get(call);
    }

    /** The call is dropped, because the handler would take the node's signals. */
    static boolean isSignalHandler(Call call) {
        return call.owner().equals(SIGNAL) && call.name().equals("handle");
    }

    static boolean isClientConstructor(Call call) {
        int parameters = call.type().parameterCount();
        return CLIENTS.contains(call.owner())
                && call.name().equals(ConstantDescs.INIT_NAME)
                && (parameters == 1 || parameters == 3)
                && CONFIGS.contains(call.type().parameterType(0));
    }

    static boolean createsResource(Call call) {
        if (call.name().equals(ConstantDescs.INIT_NAME)) {
            return RESOURCES.contains(call.owner()) || isClientConstructor(call);
        }
        return RESOURCES.contains(call.type().returnType())
                && FACTORY_PREFIXES.stream().anyMatch(call.name()::startsWith)
                && JDK_PACKAGES.stream().anyMatch(call.owner().packageName()::startsWith);
    }
}
