package io.incumbent.client;

import io.incumbent.client.Invocations.Invocation;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.constant.ClassDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The calls among the methods of one bean. It has none where class files are missing, as in a native image. */
final class CallGraph {

    /** A call whose receiver is {@code this}. See {@link Invocation} for the flags. */
    record Call(Executable target, boolean virtual, boolean deferred, boolean certain) {}

    private record Key(ClassDesc owner, String signature) {}

    /** The methods and constructors, with subclasses before their superclasses, and interfaces last. */
    private final Map<Key, Executable> members = new LinkedHashMap<>();

    /** The most specific method for each signature. */
    private final Map<String, Executable> overriders = new HashMap<>();

    private final Map<ClassDesc, Class<?>> types = new HashMap<>();
    private final Map<Executable, List<Call>> calls = new HashMap<>();
    private final Set<Executable> called = new HashSet<>();

    CallGraph(Class<?> bean) {
        var hierarchy = hierarchyOf(bean);
        hierarchy.forEach(this::addMembers);
        for (var type : hierarchy) {
            read(type, type.getName().replace('.', '/')).ifPresent(model -> addCalls(type, model));
        }
        // A bridge method is no caller of its own, but passes a call on.
        for (var member : List.copyOf(called)) {
            if (isBridge(member)) {
                callsOf(member).forEach(call -> called.add(call.target()));
            }
        }
    }

    Collection<Executable> members() {
        return members.values();
    }

    List<Call> callsOf(Executable member) {
        return calls.getOrDefault(member, List.of());
    }

    /** Returns whether the bean or one of its nested classes calls the member, on any receiver. */
    boolean isCalled(Executable member) {
        return called.contains(member);
    }

    /** Returns whether the member is an instance method that other classes can call. */
    boolean isExposed(Executable member) {
        var overrider = overriders.get(signatureOf(member));
        // A public class has a bridge for each public method that it inherits from a package-private one.
        return !member.isSynthetic()
                && overrider != null
                && (overrider.equals(member)
                        || (isBridge(overrider)
                                && callsOf(overrider).stream()
                                        .anyMatch(call -> call.target().equals(member))));
    }

    private static boolean isBridge(Executable member) {
        return member instanceof Method method && method.isBridge();
    }

    private static List<Class<?>> hierarchyOf(Class<?> bean) {
        var hierarchy = new ArrayList<Class<?>>();
        for (var type = bean; type != null && type != Object.class; type = type.getSuperclass()) {
            hierarchy.add(type);
        }
        for (int i = 0; i < hierarchy.size(); i++) {
            hierarchy.addAll(List.of(hierarchy.get(i).getInterfaces()));
        }
        // Keep the last occurrence of an interface, which follows all types that may override its methods.
        return hierarchy.reversed().stream().distinct().toList().reversed();
    }

    private void addMembers(Class<?> type) {
        var owner = ClassDesc.ofDescriptor(type.descriptorString());
        types.put(owner, type);
        Stream.<Executable>concat(Stream.of(type.getDeclaredConstructors()), Stream.of(type.getDeclaredMethods()))
                .forEach(member -> {
                    members.put(new Key(owner, signatureOf(member)), member);
                    if (member instanceof Method
                            && (member.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0) {
                        overriders.putIfAbsent(signatureOf(member), member);
                    }
                });
    }

    private void addCalls(Class<?> type, ClassModel model) {
        for (var method : model.methods()) {
            var signature =
                    method.methodName().stringValue() + method.methodType().stringValue();
            var caller = members.get(new Key(model.thisClass().asSymbol(), signature));
            if (caller != null && method.code().isPresent()) {
                for (var it :
                        Invocations.in(method.code().get(), !method.flags().has(AccessFlag.STATIC))) {
                    resolve(it).ifPresent(target -> addCall(caller, it, target));
                }
            }
        }
        for (var entry : model.constantPool()) {
            if (entry instanceof ClassEntry nested
                    && nested.asInternalName().startsWith(model.thisClass().asInternalName() + "$")) {
                read(type, nested.asInternalName()).stream()
                        .flatMap(it -> it.methods().stream())
                        .flatMap(it -> it.code().stream())
                        .flatMap(code -> Invocations.in(code, /* hasThis= */ false).stream())
                        .forEach(it -> resolve(it).ifPresent(called::add));
            }
        }
    }

    private void addCall(Executable caller, Invocation invocation, Executable target) {
        if (!isBridge(caller) && !caller.equals(target)) {
            called.add(target);
        }
        if (invocation.onThis()) {
            calls.computeIfAbsent(caller, _ -> new ArrayList<>())
                    .add(new Call(target, invocation.virtual(), invocation.deferred(), invocation.certain()));
        }
    }

    private Optional<Executable> resolve(Invocation invocation) {
        var owner = types.get(invocation.owner());
        if (owner == null) {
            return Optional.empty();
        }
        var declared = Optional.ofNullable(members.get(new Key(invocation.owner(), invocation.signature())));
        if (!invocation.virtual()) {
            return declared.or(() -> members.entrySet().stream()
                    .filter(it -> it.getKey().signature().equals(invocation.signature()))
                    .map(Map.Entry::getValue)
                    .filter(it -> it.getDeclaringClass().isAssignableFrom(owner))
                    .findFirst());
        }
        return declared.filter(it -> Modifier.isPrivate(it.getModifiers()))
                .or(() -> Optional.ofNullable(overriders.get(invocation.signature())));
    }

    private static String signatureOf(Executable member) {
        var result = member instanceof Method method ? method.getReturnType() : void.class;
        return (member instanceof Method ? member.getName() : "<init>")
                + MethodType.methodType(result, member.getParameterTypes()).toMethodDescriptorString();
    }

    private static Optional<ClassModel> read(Class<?> context, String internalName) {
        try (var bytes = context.getResourceAsStream("/" + internalName + ".class")) {
            return bytes == null ? Optional.empty() : Optional.of(ClassFile.of().parse(bytes.readAllBytes()));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
