package io.incumbent.spring;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.lang.reflect.Method;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.util.ClassUtils;

/**
 * Finds the calls of a method on {@code this}, which no proxy can intercept. It handles only methods without
 * parameters, such as scheduled ones, because the receiver is then loaded immediately before the call.
 */
final class SelfCalls extends ClassVisitor {

    private final String callee;
    private final Set<String> callers = new TreeSet<>();

    private SelfCalls(String callee) {
        super(SpringAsmInfo.ASM_VERSION);
        this.callee = callee;
    }

    static void warnAbout(Class<?> type, Method method) {
        if (method.getParameterCount() > 0) {
            return;
        }
        var search = new SelfCalls(method.getName());
        for (var current = type; current != null && current != Object.class; current = current.getSuperclass()) {
            try (var bytes = current.getResourceAsStream(ClassUtils.getClassFileName(current))) {
                new ClassReader(bytes).accept(search, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            } catch (IOException | IllegalArgumentException ignored) {
                // A native image has no class files, and Spring cannot read every class file version.
            }
        }
        if (!search.callers.isEmpty()) {
            System.getLogger("io.incumbent.client")
                    .log(
                            Level.WARNING,
                            type.getName() + " calls its own method " + method.getName() + " from " + search.callers
                                    + ". Such a call bypasses the method's @LeaderOnly, so it can run on a standby,"
                                    + " overlap with another run, and commit without the fence. Call the method"
                                    + " through an injected bean.");
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, String signature, String[] exceptions) {
        return (access & Opcodes.ACC_STATIC) != 0 || isCallee(name, descriptor) ? null : new Body(name);
    }

    private boolean isCallee(String name, String descriptor) {
        return name.equals(callee) && descriptor.startsWith("()");
    }

    private final class Body extends MethodVisitor {

        private final String caller;
        private boolean loadedThis;

        Body(String caller) {
            super(SpringAsmInfo.ASM_VERSION);
            this.caller = caller;
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            loadedThis = opcode == Opcodes.ALOAD && variable == 0;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            loadedThis = false;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            onCall(opcode != Opcodes.INVOKESTATIC && isCallee(name, descriptor));
        }

        /** Covers a method reference. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            onCall(!descriptor.startsWith("()")
                    && Stream.of(arguments)
                            .anyMatch(
                                    it -> it instanceof Handle target && isCallee(target.getName(), target.getDesc())));
        }

        private void onCall(boolean ofCallee) {
            if (loadedThis && ofCallee) {
                callers.add(caller);
            }
            loadedThis = false;
        }
    }
}
