package io.incumbent.client;

import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Lists the calls in a method's bytecode, and follows the operand stack to find those whose receiver is {@code this}.
 * It forgets the stack at an instruction that it does not model, so it can miss such a call, but never invents one.
 */
final class Invocations {

    /**
     * @param signature the name and the descriptor
     * @param virtual false for a call of a constructor or through {@code super}
     * @param deferred whether this is a lambda or a method reference, which runs later
     * @param certain false for a deferred call that may only be stored, so that its real caller is unknown
     */
    record Invocation(
            ClassDesc owner, String signature, boolean onThis, boolean virtual, boolean deferred, boolean certain) {}

    /** The methods that are known to run a function that is passed to them. */
    private static final Pattern RUNS_ITS_ARGUMENT = Pattern.compile(
            "forEach.*|ifPresent.*|map|execute.*|submit|schedule.*|(run|supply)Async|run|call|start(VirtualThread)?");

    private final boolean hasThis;
    private final List<Invocation> found = new ArrayList<>();
    private final Map<Label, List<Boolean>> stacksAtLabels = new HashMap<>();

    /** Whether each slot holds {@code this}. The slots below the known ones do not. */
    private final List<Boolean> stack = new ArrayList<>();

    /** The index of the function that the previous instructions have created, until the next call or store. */
    private OptionalInt pendingFunction = OptionalInt.empty();

    private Invocations(boolean hasThis) {
        this.hasThis = hasThis;
    }

    static List<Invocation> in(CodeModel code, boolean hasThis) {
        var scan = new Invocations(hasThis);
        for (var element : code) {
            if (element instanceof Instruction instruction) {
                scan.execute(instruction);
            } else if (element instanceof LabelTarget target && scan.stacksAtLabels.containsKey(target.label())) {
                scan.stack.clear();
                scan.stack.addAll(scan.stacksAtLabels.getOrDefault(target.label(), List.of()));
            }
        }
        return scan.found;
    }

    private void execute(Instruction instruction) {
        if (pendingFunction.isPresent()) {
            traceFunction(pendingFunction.getAsInt(), instruction);
        }
        switch (instruction) {
            case LoadInstruction load when hasThis && load.slot() == 0 -> stack.add(true);
            case LoadInstruction load -> replace(0, load.typeKind().slotSize());
            case StoreInstruction store -> replace(store.typeKind().slotSize(), 0);
            case ConstantInstruction constant -> replace(0, constant.typeKind().slotSize());
            case FieldInstruction field -> access(field);
            case InvokeInstruction call -> invoke(call);
            case InvokeDynamicInstruction site -> invokeDynamic(site);
            case BranchInstruction branch -> branch(branch);
            case OperatorInstruction operator -> operate(operator);
            case ConvertInstruction convert ->
                replace(convert.fromType().slotSize(), convert.toType().slotSize());
            case ArrayLoadInstruction load -> replace(2, load.typeKind().slotSize());
            case ArrayStoreInstruction store -> replace(2 + store.typeKind().slotSize(), 0);
            case NewObjectInstruction _ -> replace(0, 1);
            case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ -> replace(1, 1);
            case TypeCheckInstruction check when check.opcode() == Opcode.INSTANCEOF -> replace(1, 1);
            case TypeCheckInstruction _, IncrementInstruction _ -> {}
            case StackInstruction it when it.opcode() == Opcode.DUP -> stack.add(isThis(1));
            case StackInstruction it when it.opcode() == Opcode.POP -> replace(1, 0);
            default -> stack.clear();
        }
    }

    private void traceFunction(int index, Instruction next) {
        if (next instanceof InvokeInstruction call
                && RUNS_ITS_ARGUMENT.matcher(call.name().stringValue()).matches()) {
            var it = found.get(index);
            found.set(
                    index, new Invocation(it.owner(), it.signature(), it.onThis(), it.virtual(), it.deferred(), true));
        }
        if (!(next instanceof LoadInstruction
                || next instanceof ConstantInstruction
                || next.opcode() == Opcode.GETSTATIC
                || next.opcode() == Opcode.GETFIELD)) {
            pendingFunction = OptionalInt.empty();
        }
    }

    private void access(FieldInstruction field) {
        int size = TypeKind.from(field.typeSymbol()).slotSize();
        switch (field.opcode()) {
            case GETSTATIC -> replace(0, size);
            case GETFIELD -> replace(1, size);
            case PUTSTATIC -> replace(size, 0);
            default -> replace(1 + size, 0);
        }
    }

    private void invoke(InvokeInstruction call) {
        boolean hasReceiver = call.opcode() != Opcode.INVOKESTATIC;
        int operands = parameterSlots(call.typeSymbol()) + (hasReceiver ? 1 : 0);
        found.add(new Invocation(
                call.owner().asSymbol(),
                call.name().stringValue() + call.type().stringValue(),
                hasReceiver && isThis(operands),
                call.opcode() != Opcode.INVOKESPECIAL,
                /* deferred= */ false,
                /* certain= */ true));
        replace(operands, TypeKind.from(call.typeSymbol().returnType()).slotSize());
    }

    /** The first value that a lambda or a method reference captures is the receiver. */
    private void invokeDynamic(InvokeDynamicInstruction site) {
        int captured = parameterSlots(site.typeSymbol());
        if (site.bootstrapMethod().owner().displayName().equals("LambdaMetafactory")
                && site.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc target) {
            var kind = target.kind();
            found.add(new Invocation(
                    target.owner(),
                    target.methodName() + target.lookupDescriptor(),
                    !kind.name().endsWith("STATIC")
                            && kind != DirectMethodHandleDesc.Kind.CONSTRUCTOR
                            && isThis(captured),
                    kind.name().endsWith("VIRTUAL"),
                    /* deferred= */ true,
                    /* certain= */ false));
            pendingFunction = OptionalInt.of(found.size() - 1);
        }
        replace(captured, TypeKind.from(site.typeSymbol().returnType()).slotSize());
    }

    private void branch(BranchInstruction branch) {
        var name = branch.opcode().name();
        boolean always = name.startsWith("GOTO");
        if (!always) {
            replace(name.startsWith("IF_") ? 2 : 1, 0);
        }
        stacksAtLabels.put(branch.target(), List.copyOf(stack));
        if (always) {
            stack.clear();
        }
    }

    private void operate(OperatorInstruction operator) {
        int size = operator.typeKind().slotSize();
        switch (operator.opcode()) {
            case ARRAYLENGTH, INEG, LNEG, FNEG, DNEG -> replace(size, size);
            case LSHL, LSHR, LUSHR -> replace(3, 2);
            case LCMP, DCMPL, DCMPG -> replace(4, 1);
            case FCMPL, FCMPG -> replace(2, 1);
            default -> replace(2 * size, size);
        }
    }

    private static int parameterSlots(MethodTypeDesc type) {
        return type.parameterList().stream()
                .mapToInt(parameter -> TypeKind.from(parameter).slotSize())
                .sum();
    }

    /** @param depth 1 for the top of the stack */
    private boolean isThis(int depth) {
        return depth > 0 && depth <= stack.size() && stack.get(stack.size() - depth);
    }

    private void replace(int popped, int pushed) {
        stack.subList(Math.max(0, stack.size() - popped), stack.size()).clear();
        stack.addAll(Collections.nCopies(pushed, false));
    }
}
