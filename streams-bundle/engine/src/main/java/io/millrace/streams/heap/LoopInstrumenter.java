package io.millrace.streams.heap;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.util.BitSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Adds calls of {@link LoopCheck#poll} to a class: at the end of each loop that can allocate, and at the start of each
 * lambda, which a loop of the JDK may call. Loops that only compute stay as they are, so the JIT can still vectorize them.
 */
public final class LoopInstrumenter {

    // By name, so that loading a class does not start the timer.
    private static final ClassDesc CHECK = ClassDesc.of(LoopInstrumenter.class.getPackageName(), "LoopCheck");

    /** The call does not affect the stack, so the compiler's frames are kept. New ones would need the class hierarchy. */
    private static final ClassFile FILES = ClassFile.of(
            ClassFile.StackMapsOption.DROP_STACK_MAPS,
            ClassFile.DeadCodeOption.KEEP_DEAD_CODE,
            ClassFile.ShortJumpsOption.FAIL_ON_SHORT_JUMPS);

    private LoopInstrumenter() {}

    /** Returns the instrumented class, or empty if it needs no call, has no room for one, or is malformed. */
    public static Optional<byte[]> instrument(byte[] bytes) {
        try {
            ClassModel model = FILES.parse(bytes);
            Map<MethodModel, CodeTransform> transforms = new IdentityHashMap<>();
            for (MethodModel method : model.methods()) {
                if (method.code().orElse(null) instanceof CodeAttribute code) {
                    BitSet loopEnds = loopEnds(code);
                    if (isLambda(method) || !loopEnds.isEmpty()) {
                        transforms.put(method, new Checks(code, isLambda(method), loopEnds));
                    }
                }
            }
            if (transforms.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(FILES.transformClass(model, (type, element) -> {
                if (element instanceof MethodModel method && transforms.containsKey(method)) {
                    type.transformMethod(method, MethodTransform.transformingCode(transforms.get(method)));
                } else {
                    type.with(element);
                }
            }));
        } catch (IllegalArgumentException _) {
            return Optional.empty();
        }
    }

    /** The names are those of Java, Kotlin and Scala. */
    private static boolean isLambda(MethodModel method) {
        String name = method.methodName().stringValue();
        return name.contains("lambda$") || name.startsWith("$anonfun$");
    }

    /** Returns the offsets of the jumps that lead back over an allocation or a call. */
    private static BitSet loopEnds(CodeAttribute code) {
        BitSet ends = new BitSet();
        int offset = 0;
        int lastAllocation = -1;
        for (CodeElement element : code) {
            if (element instanceof Instruction instruction) {
                if (mayAllocate(instruction)) {
                    lastAllocation = offset;
                } else if (lowestTarget(code, instruction) <= lastAllocation) {
                    ends.set(offset);
                }
                offset += instruction.sizeInBytes();
            }
        }
        return ends;
    }

    private static boolean mayAllocate(Instruction instruction) {
        return switch (instruction.opcode().kind()) {
            case INVOKE, INVOKE_DYNAMIC, NEW_OBJECT, NEW_PRIMITIVE_ARRAY, NEW_REF_ARRAY, NEW_MULTI_ARRAY -> true;
            default -> false;
        };
    }

    private static int lowestTarget(CodeAttribute code, Instruction instruction) {
        return switch (instruction) {
            case BranchInstruction branch -> code.labelToBci(branch.target());
            case TableSwitchInstruction table -> lowestTarget(code, table.defaultTarget(), table.cases());
            case LookupSwitchInstruction lookup -> lowestTarget(code, lookup.defaultTarget(), lookup.cases());
            default -> Integer.MAX_VALUE;
        };
    }

    private static int lowestTarget(CodeAttribute code, Label otherwise, List<SwitchCase> cases) {
        int lowest = code.labelToBci(otherwise);
        for (SwitchCase option : cases) {
            lowest = Math.min(lowest, code.labelToBci(option.target()));
        }
        return lowest;
    }

    private static final class Checks implements CodeTransform {

        private final CodeAttribute original;
        private final boolean checksAtStart;
        private final BitSet loopEnds;
        private int offset;

        Checks(CodeAttribute original, boolean checksAtStart, BitSet loopEnds) {
            this.original = original;
            this.checksAtStart = checksAtStart;
            this.loopEnds = loopEnds;
        }

        @Override
        public void atStart(CodeBuilder code) {
            offset = 0;
            if (checksAtStart) {
                poll(code);
            }
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof Instruction instruction) {
                if (loopEnds.get(offset)) {
                    poll(code);
                }
                offset += instruction.sizeInBytes();
            }
            code.with(element);
        }

        @Override
        public void atEnd(CodeBuilder code) {
            original.findAttribute(Attributes.stackMapTable()).ifPresent(code::with);
        }

        private static void poll(CodeBuilder code) {
            code.invokestatic(CHECK, "poll", ConstantDescs.MTD_void);
        }
    }
}
