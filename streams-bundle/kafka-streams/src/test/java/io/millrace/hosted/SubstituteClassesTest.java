package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.reflect.AccessFlag;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.KafkaStreams;
import org.junit.jupiter.api.Test;

class SubstituteClassesTest {

    /** After an upgrade of Kafka Streams, add the missing methods to {@link StreamsClient}. */
    @Test
    void theSubstituteHasEveryPublicMethodAndConstructorOfKafkaStreams() throws Exception {
        try (InputStream real = KafkaStreams.class.getResourceAsStream("KafkaStreams.class")) {
            assertThat(publicMembers(SubstituteClasses.ALL.get(KafkaStreams.class.getName())))
                    .containsAll(publicMembers(real.readAllBytes()));
        }
    }

    /** A subclass or a framework can reach these. Each missing one stands for the threads or clients of an instance. */
    @Test
    void theSubstituteLacksOnlyKnownProtectedMembers() throws Exception {
        try (InputStream real = KafkaStreams.class.getResourceAsStream("KafkaStreams.class")) {
            Set<String> missing = protectedMembers(real.readAllBytes());
            missing.removeAll(protectedMembers(SubstituteClasses.ALL.get(KafkaStreams.class.getName())));

            assertThat(missing)
                    .containsExactlyInAnyOrder(
                            "<init>",
                            "adminClient",
                            "allLocalStorePartitionLags",
                            "clientId",
                            "processStreamThread",
                            "state",
                            "stateDirectory",
                            "streamsMetadataState",
                            "threads");
        }
    }

    private static Set<String> protectedMembers(byte[] classFile) {
        ClassModel model = ClassFile.of().parse(classFile);
        return Stream.concat(
                        model.fields().stream()
                                .filter(field -> field.flags().has(AccessFlag.PROTECTED))
                                .map(FieldModel::fieldName),
                        model.methods().stream()
                                .filter(method -> method.flags().has(AccessFlag.PROTECTED))
                                .map(MethodModel::methodName))
                .map(Utf8Entry::stringValue)
                .collect(Collectors.toCollection(HashSet::new));
    }

    private static List<String> publicMembers(byte[] classFile) {
        ClassModel model = ClassFile.of().parse(classFile);
        return model.methods().stream()
                .filter(method -> method.flags().has(AccessFlag.PUBLIC))
                .map(method -> method.methodName().stringValue() + method.methodType())
                .toList();
    }
}
