package io.millrace.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.util.List;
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

    private static List<String> publicMembers(byte[] classFile) {
        ClassModel model = ClassFile.of().parse(classFile);
        return model.methods().stream()
                .filter(method -> method.flags().has(AccessFlag.PUBLIC))
                .map(method -> method.methodName().stringValue() + method.methodType())
                .toList();
    }
}
