package io.incumbent.client;

import io.incumbent.client.CallGraph.Call;
import java.lang.System.Logger.Level;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.security.CodeSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the calls within a bean that bypass {@code @LeaderOnly}. This class is for framework modules.
 *
 * <p>A call is harmless if only leader-only methods can reach it. The search therefore starts at the constructors and
 * at the other methods that exist to be called from outside, and follows their calls through helpers and lambdas.
 */
public final class SelfCalls {

    private final Class<?> type;
    private final CallGraph graph;
    private final Predicate<Method> isLeaderOnly;
    private final Predicate<Method> runsOnlyOnLeader;

    /**
     * @param isLeaderOnly selects the methods whose calls must be intercepted
     * @param runsOnlyOnLeader selects further methods that may call them
     */
    public SelfCalls(Class<?> type, Predicate<Method> isLeaderOnly, Predicate<Method> runsOnlyOnLeader) {
        this.type = type;
        this.graph = new CallGraph(type);
        this.isLeaderOnly = isLeaderOnly;
        this.runsOnlyOnLeader = runsOnlyOnLeader;
    }

    /**
     * Checks a bean behind a proxy, which intercepts none of its own calls.
     *
     * @throws IllegalStateException if a call bypasses the annotation
     */
    public void checkProxied() {
        var remedy = "Call the method through an injected bean, or make the caller @LeaderOnly too.";
        reject(find(this::isEntryPoint, Call::certain, Call::certain), remedy);
        var possible = find(it -> isEntryPoint(it) || isPublicOutsideJdk(it), _ -> true, _ -> true);
        if (!possible.isEmpty()) {
            Log.log(
                    Level.WARNING,
                    "In " + type.getName() + ", " + String.join(", ", possible) + ". Unless only leader-only methods"
                            + " reach it, such a call bypasses @LeaderOnly, and also runs on a standby.");
        }
    }

    /**
     * Checks a bean whose generated subclass intercepts its virtual calls, once it has been constructed.
     *
     * @throws IllegalStateException if a call bypasses the annotation
     */
    public void checkSubclassed() {
        Predicate<Call> isImmediate = call -> !call.deferred();
        reject(
                find(SelfCalls::isInitializer, isImmediate, isImmediate),
                "Calls during the creation of a bean are not intercepted. Use runOnElection instead.");
        reject(
                find(this::isEntryPoint, Call::certain, call -> !call.virtual()),
                "A call through super is not intercepted. Make the caller @LeaderOnly too.");
    }

    /** Warns about leader-only methods that call a method with {@code fenced = true} on a proxied bean. */
    public void warnAboutBypassedFences(Predicate<Method> isFenced) {
        var unfenced = new TreeSet<String>();
        for (var member : graph.members()) {
            if (isGuarded(member) && !isFenced.test((Method) member)) {
                Predicate<Call> bypassesFence = call -> isFenced.test((Method) call.target());
                follow(member, member, _ -> true, bypassesFence, new HashSet<>(), unfenced);
            }
        }
        if (!unfenced.isEmpty()) {
            Log.log(
                    Level.WARNING,
                    "In " + type.getName() + ", " + String.join(", ", unfenced)
                            + ". Such a call bypasses fenced = true."
                            + " Set it on the caller too, or call the method through an injected bean.");
        }
    }

    private static boolean isInitializer(Executable member) {
        return member instanceof Constructor
                || Stream.of(member.getAnnotations())
                        .anyMatch(it -> it.annotationType().getName().equals("jakarta.inject.Inject"));
    }

    private boolean isEntryPoint(Executable member) {
        if (!(member instanceof Method method)) {
            return true;
        }
        boolean isExposed = graph.isExposed(method);
        // A library or an interface can offer methods that the application never uses, and a leader-only method can
        // pass
        // its bean to an executor as a Runnable.
        if (isExposed
                && !graph.isCalled(method)
                && !method.isDefault()
                && !MethodTriggers.of(type, method).implementsJdkInterface()
                && codeSourceOf(method.getDeclaringClass()).equals(codeSourceOf(type))) {
            return true;
        }
        return (isExposed || Modifier.isPrivate(method.getModifiers()))
                && MethodTriggers.of(type, method).isCalledByFramework();
    }

    private boolean isPublicOutsideJdk(Executable member) {
        return graph.isExposed(member)
                && Modifier.isPublic(member.getModifiers())
                && !member.getDeclaringClass().getName().startsWith("java.");
    }

    private static Optional<CodeSource> codeSourceOf(Class<?> type) {
        return Optional.ofNullable(type.getProtectionDomain().getCodeSource());
    }

    /** The compiler copies a method's annotations to its bridges, which only pass the call on. */
    private boolean isGuarded(Executable member) {
        return member instanceof Method method
                && !method.isSynthetic()
                && (isLeaderOnly.test(method)
                        || runsOnlyOnLeader.test(method)
                        || List.of(method.getParameterTypes()).contains(TermStarted.class)
                        || List.of(method.getParameterTypes()).contains(TermStopping.class));
    }

    private Set<String> find(Predicate<Executable> isStart, Predicate<Call> isFollowed, Predicate<Call> bypasses) {
        var found = new TreeSet<String>();
        for (var member : graph.members()) {
            if (!graph.callsOf(member).isEmpty() && !isGuarded(member) && isStart.test(member)) {
                follow(member, member, isFollowed, bypasses, new HashSet<>(), found);
            }
        }
        return found;
    }

    private void follow(
            Executable start,
            Executable caller,
            Predicate<Call> isFollowed,
            Predicate<Call> bypasses,
            Set<Executable> visited,
            Set<String> found) {
        for (var call : graph.callsOf(caller)) {
            if (call.target() instanceof Method method && !method.isSynthetic() && isLeaderOnly.test(method)) {
                // The subclass intercepts an inherited method at its bridge.
                boolean viaBridge = caller instanceof Method bridge && bridge.isBridge();
                if (bypasses.test(
                        viaBridge ? new Call(method, /* virtual= */ true, call.deferred(), call.certain()) : call)) {
                    found.add((start instanceof Method ? start.getName() : "a constructor") + " calls "
                            + method.getName());
                }
            } else if (isFollowed.test(call) && visited.add(call.target())) {
                follow(start, call.target(), isFollowed, bypasses, visited, found);
            }
        }
    }

    private void reject(Set<String> calls, String remedy) {
        if (!calls.isEmpty()) {
            throw new IllegalStateException("In " + type.getName() + ", " + String.join(", ", calls) + ". Such a call"
                    + " bypasses the method's @LeaderOnly, so it would also run on a standby. " + remedy);
        }
    }
}
