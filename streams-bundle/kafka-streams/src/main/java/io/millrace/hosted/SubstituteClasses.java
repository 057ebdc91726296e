package io.millrace.hosted;

import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PRIVATE;
import static java.lang.classfile.ClassFile.ACC_PROTECTED;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.classfile.ClassFile.ACC_SUPER;
import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;

import io.millrace.hosted.process.ProgramCalls;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.TypeKind;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.internals.StreamsMetadataImpl;

/**
 * Generates the classes that a main method gets instead of Kafka's. Its {@code KafkaStreams} has the real one's
 * constructors, and delegates every call to a {@link StreamsClient}. Replacing the class, rather than the calls, also
 * covers subclasses, reflection and frameworks.
 */
final class SubstituteClasses {

    /** Kafka 4.0 removed this class, together with the methods that return it. */
    static final String OLD_METADATA = "org.apache.kafka.streams.state.StreamsMetadata";

    private static final ClassDesc STREAMS = desc(KafkaStreams.class);
    private static final ClassDesc CLIENT = desc(StreamsClient.class);
    private static final String CLIENT_FIELD = "client";
    private static final Set<String> PROTECTED_METHODS =
            Set.of("isRunningOrRebalancing", "hasStartedOrFinishedShuttingDown", "validateIsRunningOrRebalancing");

    /** Class files by class name. */
    static final Map<String, byte[]> ALL = Map.of(KafkaStreams.class.getName(), streams(), OLD_METADATA, oldMetadata());

    private SubstituteClasses() {}

    private static ClassDesc desc(Class<?> type) {
        return type.describeConstable().orElseThrow();
    }

    private static MethodTypeDesc desc(Class<?> result, Class<?>... parameters) {
        return MethodType.methodType(result, parameters).describeConstable().orElseThrow();
    }

    private static byte[] streams() {
        return ClassFile.of().build(STREAMS, type -> {
            type.withFlags(ACC_PUBLIC | ACC_SUPER)
                    .withInterfaceSymbols(desc(AutoCloseable.class))
                    .withField(CLIENT_FIELD, CLIENT, ACC_PRIVATE | ACC_FINAL);
            for (Field field : StreamsClient.class.getFields()) {
                type.withField(field.getName(), desc(field.getType()), ACC_PROTECTED | ACC_FINAL);
            }
            for (Constructor<?> constructor : KafkaStreams.class.getConstructors()) {
                addConstructor(type, desc(void.class, constructor.getParameterTypes()));
            }
            for (Method method : StreamsClient.class.getDeclaredMethods()) {
                if (Modifier.isPublic(method.getModifiers())) {
                    addDelegate(type, method.getName(), desc(method.getReturnType(), method.getParameterTypes()));
                }
            }
        });
    }

    private static void addConstructor(ClassBuilder type, MethodTypeDesc signature) {
        type.withMethodBody(INIT_NAME, signature, ACC_PUBLIC, code -> {
            code.aload(0).invokespecial(CD_Object, INIT_NAME, MTD_void);
            code.aload(0).loadConstant(signature.parameterCount()).anewarray(CD_Object);
            for (int i = 0; i < signature.parameterCount(); i++) {
                code.dup().loadConstant(i).aload(i + 1).aastore();
            }
            code.invokestatic(desc(ProgramCalls.class), "newStreams", desc(Object.class, Object[].class))
                    .checkcast(CLIENT)
                    .putfield(STREAMS, CLIENT_FIELD, CLIENT);
            for (Field field : StreamsClient.class.getFields()) {
                code.aload(0)
                        .dup()
                        .getfield(STREAMS, CLIENT_FIELD, CLIENT)
                        .getfield(CLIENT, field.getName(), desc(field.getType()))
                        .putfield(STREAMS, field.getName(), desc(field.getType()));
            }
            code.return_();
        });
    }

    private static void addDelegate(ClassBuilder type, String name, MethodTypeDesc signature) {
        type.withMethodBody(
                name,
                signature,
                PROTECTED_METHODS.contains(name) ? ACC_PROTECTED : ACC_PUBLIC,
                code -> loadArguments(code.aload(0).getfield(STREAMS, CLIENT_FIELD, CLIENT), signature)
                        .invokevirtual(CLIENT, name, signature)
                        .return_(TypeKind.from(signature.returnType())));
    }

    private static CodeBuilder loadArguments(CodeBuilder code, MethodTypeDesc signature) {
        for (int i = 0; i < signature.parameterCount(); i++) {
            code.loadLocal(TypeKind.from(signature.parameterType(i)), code.parameterSlot(i));
        }
        return code;
    }

    private static byte[] oldMetadata() {
        ClassDesc parent = desc(StreamsMetadataImpl.class);
        MethodTypeDesc signature = desc(void.class, HostInfo.class, Set.class, Set.class, Set.class, Set.class);
        return ClassFile.of()
                .build(
                        ClassDesc.of(OLD_METADATA),
                        type -> type.withFlags(ACC_PUBLIC | ACC_SUPER)
                                .withSuperclass(parent)
                                .withMethodBody(
                                        INIT_NAME,
                                        signature,
                                        ACC_PUBLIC,
                                        code -> loadArguments(code.aload(0), signature)
                                                .invokespecial(parent, INIT_NAME, signature)
                                                .return_()));
    }
}
