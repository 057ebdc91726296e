package io.millrace.hosted;

import static java.lang.classfile.ClassFile.ACC_FINAL;
import static java.lang.classfile.ClassFile.ACC_PUBLIC;
import static java.lang.constant.ConstantDescs.CD_int;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodHandles;
import org.apache.kafka.streams.processor.PunctuationType;
import org.slf4j.LoggerFactory;

/**
 * Gives {@code TaskId} the public fields {@code topicGroupId} and {@code partition} that it had in Kafka 3. Programs of
 * that time read them, and Jackson 2 fails on an object without any, as in Spring Cloud Stream's health details.
 */
final class TaskIdFields {

    private static final ClassDesc TASK_ID = ClassDesc.of("org.apache.kafka.streams.processor.TaskId");
    private static final String OLD_NAME = "topicGroupId";

    /** Guarded by the class. */
    private static boolean restored;

    private TaskIdFields() {}

    /** Defines the changed class in this bundle. Call it before anything uses Kafka Streams. */
    static synchronized void restore() {
        if (restored) {
            return;
        }
        restored = true;
        // Any class of the same package would do.
        try (InputStream in = PunctuationType.class.getResourceAsStream("TaskId.class")) {
            MethodHandles.privateLookupIn(PunctuationType.class, MethodHandles.lookup())
                    .defineClass(withOldFields(in.readAllBytes()));
        } catch (IOException | IllegalAccessException | LinkageError e) {
            LoggerFactory.getLogger(TaskIdFields.class)
                    .warn("TaskId lacks the public fields of Kafka 3: {}", e.toString());
        }
    }

    private static byte[] withOldFields(byte[] original) {
        ClassTransform declare = (type, element) -> {
            if (element instanceof FieldModel field && field.fieldName().equalsString("partition")) {
                type.withField(OLD_NAME, CD_int, ACC_PUBLIC | ACC_FINAL)
                        .withField("partition", CD_int, ACC_PUBLIC | ACC_FINAL);
            } else {
                type.with(element);
            }
        };
        ClassTransform assign = ClassTransform.transformingMethodBodies((code, element) -> {
            if (element instanceof FieldInstruction field
                    && field.opcode() == Opcode.PUTFIELD
                    && field.name().equalsString("subtopology")) {
                code.dup2().putfield(TASK_ID, OLD_NAME, CD_int);
            }
            code.with(element);
        });
        return ClassFile.of().transformClass(ClassFile.of().parse(original), declare.andThen(assign));
    }
}
