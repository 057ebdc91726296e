package io.millrace.hosted.process;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_void;
import static java.lang.constant.ConstantDescs.INIT_NAME;

import java.lang.classfile.Attributes;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassElement;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Applies {@link Redirections} to a class of a program. No change affects the stack at a branch target, so the
 * compiler's stack map frames are kept; new ones would need the program's whole class hierarchy.
 */
final class CallRewriter implements ClassTransform {

    private static final MethodTypeDesc TAKES_OBJECT = MethodTypeDesc.of(CD_void, CD_Object);
    private static final String BRIDGE = "millrace$bridge$";

    private static final ClassFile FILES = ClassFile.of(
            ClassFile.StackMapsOption.DROP_STACK_MAPS,
            ClassFile.DeadCodeOption.KEEP_DEAD_CODE,
            ClassFile.ShortJumpsOption.FAIL_ON_SHORT_JUMPS);

    private final ClassModel model;
    private final boolean guardsCatches;

    /** The targets of the method references that need a bridge method, by its number. */
    private final List<DirectMethodHandleDesc> bridged = new ArrayList<>();

    private CallRewriter(ClassModel model, boolean guardsCatches) {
        this.model = model;
        this.guardsCatches = guardsCatches;
    }

    /** @throws IllegalArgumentException if the class file is malformed */
    static byte[] rewrite(byte[] bytes) {
        ClassModel model = FILES.parse(bytes);
        try {
            return FILES.transformClass(model, new CallRewriter(model, true));
        } catch (IllegalArgumentException e) {
            // A method has no room to grow.
            return FILES.transformClass(model, new CallRewriter(model, false));
        }
    }

    @Override
    public void accept(ClassBuilder type, ClassElement element) {
        if (element instanceof MethodModel method
                && method.code().orElse(null) instanceof CodeAttribute code
                && needsRewrite(code)) {
            type.transformMethod(method, MethodTransform.transformingCode(new MethodRewriter(code)));
        } else {
            type.with(element);
        }
    }

    private boolean needsRewrite(CodeAttribute code) {
        return !guardedHandlers(code).isEmpty()
                || code.elementStream().anyMatch(element -> switch (element) {
                    case InvokeInstruction invoke -> Redirections.affects(call(invoke));
                    case InvokeDynamicInstruction invoke -> hasAffectedReference(invoke);
                    case FieldInstruction field -> isStandardStream(field);
                    case TypeCheckInstruction check -> isLogbackCast(check);
                    default -> false;
                });
    }

    /** Returns the offsets of the {@code catch} blocks from which an exception leads only forwards, and so out. */
    private Set<Integer> guardedHandlers(CodeAttribute code) {
        Set<Integer> handlers = new HashSet<>();
        List<ExceptionCatch> table = guardsCatches ? code.exceptionHandlers() : List.of();
        table.forEach(entry -> handlers.add(code.labelToBci(entry.handler())));
        for (ExceptionCatch entry : table) {
            int target = code.labelToBci(entry.handler());
            int start = code.labelToBci(entry.tryStart());
            int end = code.labelToBci(entry.tryEnd());
            // A finally block must run, because it may release a lock.
            handlers.removeIf(handler -> (handler == target && entry.catchType().isEmpty())
                    || (start <= handler && handler < end && target <= handler));
        }
        return handlers;
    }

    private static Call call(InvokeInstruction invoke) {
        return new Call(invoke.owner().asSymbol(), invoke.name().stringValue(), invoke.typeSymbol());
    }

    private static Call call(DirectMethodHandleDesc handle) {
        return new Call(handle.owner(), handle.methodName(), MethodTypeDesc.ofDescriptor(handle.lookupDescriptor()));
    }

    private static boolean hasAffectedReference(InvokeDynamicInstruction invoke) {
        return invoke.bootstrapArgs().stream().anyMatch(CallRewriter::isAffectedReference);
    }

    private static boolean isAffectedReference(ConstantDesc argument) {
        return argument instanceof DirectMethodHandleDesc handle
                && handle.lookupDescriptor().startsWith("(")
                && Redirections.affects(call(handle));
    }

    private static boolean isStandardStream(FieldInstruction field) {
        return field.opcode() == Opcode.GETSTATIC && field.owner().name().equalsString("java/lang/System");
    }

    private static boolean isLogbackCast(TypeCheckInstruction check) {
        return check.opcode() == Opcode.CHECKCAST
                && OwnLogback.TYPES.contains(check.type().asSymbol());
    }

    /** Replaces a method reference by one to a new method of this class, which makes the call as any other does. */
    private ConstantDesc bridge(ConstantDesc argument) {
        if (!isAffectedReference(argument)) {
            return argument;
        }
        DirectMethodHandleDesc handle = (DirectMethodHandleDesc) argument;
        bridged.add(handle);
        return MethodHandleDesc.ofMethod(
                model.flags().has(AccessFlag.INTERFACE)
                        ? DirectMethodHandleDesc.Kind.INTERFACE_STATIC
                        : DirectMethodHandleDesc.Kind.STATIC,
                model.thisClass().asSymbol(),
                BRIDGE + (bridged.size() - 1),
                handle.invocationType());
    }

    @Override
    public void atEnd(ClassBuilder type) {
        for (int i = 0; i < bridged.size(); i++) {
            DirectMethodHandleDesc handle = bridged.get(i);
            type.withMethodBody(
                    BRIDGE + i,
                    handle.invocationType(),
                    ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC,
                    code -> writeBridge(code, handle));
        }
    }

    private static void writeBridge(CodeBuilder code, DirectMethodHandleDesc handle) {
        MethodTypeDesc type = handle.invocationType();
        Opcode opcode = switch (handle.kind()) {
            case STATIC, INTERFACE_STATIC -> Opcode.INVOKESTATIC;
            case VIRTUAL -> Opcode.INVOKEVIRTUAL;
            case INTERFACE_VIRTUAL -> Opcode.INVOKEINTERFACE;
            default -> Opcode.INVOKESPECIAL;
        };
        if (handle.kind() == DirectMethodHandleDesc.Kind.CONSTRUCTOR) {
            code.new_(handle.owner()).dup();
        }
        for (int i = 0; i < type.parameterCount(); i++) {
            code.loadLocal(TypeKind.from(type.parameterType(i)), code.parameterSlot(i));
        }
        invoke(code, opcode, call(handle), handle.isOwnerInterface(), Created.ON_STACK);
        code.return_(TypeKind.from(type.returnType()));
    }

    /** Where the new object is after its constructor has returned. */
    private enum Created {
        ON_STACK,
        THIS,
        UNKNOWN
    }

    private static void invoke(CodeBuilder code, Opcode opcode, Call call, boolean isInterface, Created created) {
        Call replacement = Redirections.replacement(call);
        if (replacement != null) {
            code.invokestatic(replacement.owner(), replacement.name(), replacement.type());
        } else if (Redirections.isSignalHandler(call)) {
            code.pop2().aconst_null();
        } else {
            if (Redirections.isClientConstructor(call)) {
                redirectConfig(code, call.type());
            }
            code.invoke(opcode, call.owner(), call.name(), call.type(), isInterface);
            if (Redirections.createsResource(call) && created != Created.UNKNOWN) {
                (created == Created.THIS ? code.aload(0) : code.dup())
                        .invokestatic(Redirections.CALLS, "track", TAKES_OBJECT);
            }
        }
    }

    /** The config is the first argument. Two serializers or deserializers may be above it on the stack. */
    private static void redirectConfig(CodeBuilder code, MethodTypeDesc constructor) {
        ClassDesc config = constructor.parameterType(0);
        boolean isBuried = constructor.parameterCount() == 3;
        if (isBuried) {
            code.dup2_x1().pop2();
        }
        code.invokestatic(Redirections.CALLS, "clientConfig", MethodTypeDesc.of(config, config));
        if (isBuried) {
            code.dup_x2().pop();
        }
    }

    private final class MethodRewriter implements CodeTransform {

        private final CodeAttribute original;
        private final Set<Integer> handlers;

        /** For each object that awaits its constructor, whether the code has kept a reference to it on the stack. */
        private final Deque<Created> uninitialized = new ArrayDeque<>();

        private boolean followsNew;

        MethodRewriter(CodeAttribute original) {
            this.original = original;
            this.handlers = guardedHandlers(original);
        }

        @Override
        public void accept(CodeBuilder code, CodeElement element) {
            if (element instanceof Instruction instruction) {
                if (followsNew) {
                    uninitialized.push(instruction.opcode() == Opcode.DUP ? Created.ON_STACK : Created.UNKNOWN);
                }
                followsNew = instruction instanceof NewObjectInstruction;
            }
            switch (element) {
                case InvokeInstruction invoke -> {
                    Call call = call(invoke);
                    Created created = call.name().equals(INIT_NAME) ? constructed(call) : Created.ON_STACK;
                    invoke(code, invoke.opcode(), call, invoke.isInterface(), created);
                }
                case InvokeDynamicInstruction invoke
                when hasAffectedReference(invoke) ->
                    code.invokedynamic(DynamicCallSiteDesc.of(
                            invoke.bootstrapMethod(),
                            invoke.name().stringValue(),
                            invoke.typeSymbol(),
                            invoke.bootstrapArgs().stream()
                                    .map(CallRewriter.this::bridge)
                                    .toArray(ConstantDesc[]::new)));
                case FieldInstruction field
                when isStandardStream(field) ->
                    code.invokestatic(
                            Redirections.CALLS, field.name().stringValue(), MethodTypeDesc.of(field.typeSymbol()));
                case TypeCheckInstruction check
                when isLogbackCast(check) ->
                    code.invokestatic(Redirections.CALLS, "ownLogback", MethodTypeDesc.of(CD_Object, CD_Object))
                            .with(check);
                case LabelTarget target -> bind(code, target.label());
                default -> code.with(element);
            }
        }

        private Created constructed(Call constructor) {
            if (!uninitialized.isEmpty()) {
                return uninitialized.pop();
            }
            boolean isSuperCall = original.parent().orElseThrow().methodName().equalsString(INIT_NAME)
                    && model.superclass().orElseThrow().asSymbol().equals(constructor.owner());
            return isSuperCall ? Created.THIS : Created.UNKNOWN;
        }

        private void bind(CodeBuilder code, Label label) {
            code.labelBinding(label);
            if (handlers.contains(original.labelToBci(label))) {
                code.dup().invokestatic(Redirections.CALLS, "caught", TAKES_OBJECT);
            }
        }

        @Override
        public void atEnd(CodeBuilder code) {
            original.findAttribute(Attributes.stackMapTable()).ifPresent(code::with);
        }
    }
}
