package io.millrace.streams.heap;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.InvokeInstruction;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.KafkaAdminClient;
import org.apache.kafka.clients.producer.internals.Sender;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LoopInstrumenterTest {

    /** Is only read as a class file. */
    static final class Sample {

        static void allocates(List<Object> all) {
            while (true) {
                all.add(new byte[1]);
            }
        }

        static int computes(int[] numbers) {
            int sum = List.of().size();
            for (int number : numbers) {
                sum += number;
            }
            return sum;
        }

        static void switches(List<Object> all, int kind) {
            while (true) {
                all.add(all);
                switch (kind) {
                    case 1 -> {
                        return;
                    }
                    default -> {}
                }
            }
        }

        static List<Object> loopsInTheJdk() {
            return Stream.<Object>generate(() -> new ArrayList<>(1)).toList();
        }
    }

    private static byte[] classFile(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return in.readAllBytes();
        }
    }

    private static boolean polls(MethodModel method) {
        return method.code()
                .orElseThrow()
                .elementStream()
                .anyMatch(element -> element instanceof InvokeInstruction invoke
                        && invoke.owner()
                                .asInternalName()
                                .equals(LoopCheck.class.getName().replace('.', '/')));
    }

    @Test
    void loopsThatCanAllocateAndLambdasAreChecked() throws IOException {
        byte[] instrumented =
                LoopInstrumenter.instrument(classFile(Sample.class)).orElseThrow();

        assertThat(ClassFile.of().parse(instrumented).methods().stream()
                        .filter(LoopInstrumenterTest::polls)
                        .map(method -> method.methodName().stringValue()))
                .containsExactlyInAnyOrder("allocates", "switches", "lambda$loopsInTheJdk$0");
    }

    @ParameterizedTest
    @ValueSource(classes = {Sample.class, Utils.class, Sender.class, KafkaAdminClient.class})
    void instrumentedClassesPassTheVerifier(Class<?> type) throws IOException {
        byte[] instrumented = LoopInstrumenter.instrument(classFile(type)).orElseThrow();

        assertThat(ClassFile.of().verify(instrumented)).isEmpty();
    }

    @Test
    void otherFilesAreLeftToTheClassLoader() throws IOException {
        assertThat(LoopInstrumenter.instrument(classFile(HeapAbortError.class))).isEqualTo(Optional.empty());
        assertThat(LoopInstrumenter.instrument(new byte[] {1, 2, 3, 4, 5})).isEqualTo(Optional.empty());
    }
}
