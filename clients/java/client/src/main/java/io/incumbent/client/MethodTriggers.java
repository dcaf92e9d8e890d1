package io.incumbent.client;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Recognizes what calls a method. It compares class names, because the client depends on no framework.
 *
 * @param types the method's annotations, including composed and inherited ones, and the interfaces that declare it
 */
record MethodTriggers(Set<Class<?>> types) {

    private static final Set<String> SCHEDULES = Set.of("Scheduled", "Schedules");

    /** A match fails the startup. Broadcast listeners, such as Redis subscribers, are not listed. */
    private static final Set<String> MESSAGE_LISTENERS = Set.of(
            "io.awspring.cloud.sqs.annotation.SqsHandler",
            "io.awspring.cloud.sqs.annotation.SqsListener",
            "io.awspring.cloud.sqs.listener.MessageListener",
            "io.smallrye.reactive.messaging.annotations.Incomings",
            "jakarta.jms.MessageListener",
            "org.apache.pulsar.client.api.MessageListener",
            "org.eclipse.microprofile.reactive.messaging.Incoming",
            "org.springframework.amqp.core.MessageListener",
            "org.springframework.amqp.rabbit.annotation.RabbitHandler",
            "org.springframework.amqp.rabbit.annotation.RabbitListener",
            "org.springframework.amqp.rabbit.annotation.RabbitListeners",
            "org.springframework.amqp.rabbit.listener.api.ChannelAwareBatchMessageListener",
            "org.springframework.amqp.rabbit.listener.api.ChannelAwareMessageListener",
            "org.springframework.integration.annotation.ServiceActivator",
            "org.springframework.integration.annotation.ServiceActivators",
            "org.springframework.jms.annotation.JmsListener",
            "org.springframework.jms.annotation.JmsListeners",
            "org.springframework.jms.listener.SessionAwareMessageListener",
            "org.springframework.kafka.annotation.KafkaHandler",
            "org.springframework.kafka.annotation.KafkaListener",
            "org.springframework.kafka.annotation.KafkaListeners",
            "org.springframework.kafka.listener.GenericMessageListener",
            "org.springframework.pulsar.annotation.PulsarListener",
            "org.springframework.pulsar.annotation.PulsarListeners");

    /** Further annotations with which a framework calls a method on every replica. */
    private static final Set<String> CALLBACKS = Set.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "org.springframework.context.event.EventListener",
            "org.springframework.web.bind.annotation.RequestMapping");

    static MethodTriggers of(Class<?> type, Method method) {
        var arguments = new HashMap<Type, Type>();
        var found = new HashSet<Class<?>>();
        for (var declaring : hierarchyOf(type, arguments)) {
            for (var declared : declaring.getDeclaredMethods()) {
                if (declared.equals(method) || isImplementedBy(declared, method, arguments)) {
                    addAnnotations(declared.getAnnotations(), found);
                    if (declaring.isInterface()) {
                        found.add(declaring);
                    }
                }
            }
        }
        return new MethodTriggers(found);
    }

    boolean isScheduled() {
        return types.stream().anyMatch(type -> type.isAnnotation() && SCHEDULES.contains(type.getSimpleName()));
    }

    boolean isMessageListener() {
        return includesAnyOf(MESSAGE_LISTENERS);
    }

    boolean implementsJdkInterface() {
        return types.stream()
                .anyMatch(type -> !type.isAnnotation() && type.getName().startsWith("java."));
    }

    boolean isCalledByFramework() {
        return isScheduled() || isMessageListener() || includesAnyOf(CALLBACKS);
    }

    private boolean includesAnyOf(Set<String> names) {
        return !Collections.disjoint(types.stream().map(Class::getName).collect(Collectors.toSet()), names);
    }

    /** Returns the type and its supertypes, and collects the arguments of their type variables. */
    private static List<Class<?>> hierarchyOf(Type type, Map<Type, Type> arguments) {
        var raw = erase(type, arguments);
        if (type instanceof ParameterizedType generic) {
            for (int i = 0; i < raw.getTypeParameters().length; i++) {
                arguments.put(raw.getTypeParameters()[i], erase(generic.getActualTypeArguments()[i], arguments));
            }
        }
        var parents = Stream.concat(
                        Stream.ofNullable(raw.getGenericSuperclass()), Stream.of(raw.getGenericInterfaces()))
                .flatMap(parent -> hierarchyOf(parent, arguments).stream());
        return Stream.concat(Stream.<Class<?>>of(raw), parents).toList();
    }

    private static boolean isImplementedBy(Method declared, Method method, Map<Type, Type> arguments) {
        return declared.getName().equals(method.getName())
                && !declared.isSynthetic()
                && (declared.getModifiers() & (Modifier.PRIVATE | Modifier.STATIC)) == 0
                && (Arrays.equals(declared.getParameterTypes(), method.getParameterTypes())
                        || parametersOf(declared, arguments).equals(parametersOf(method, arguments)));
    }

    private static List<Class<?>> parametersOf(Method method, Map<Type, Type> arguments) {
        var generic = method.getGenericParameterTypes();
        return IntStream.range(0, generic.length)
                .<Class<?>>mapToObj(i -> generic[i] instanceof TypeVariable<?>
                        ? erase(generic[i], arguments)
                        : method.getParameterTypes()[i])
                .toList();
    }

    private static Class<?> erase(Type type, Map<Type, Type> arguments) {
        return switch (type) {
            case Class<?> plain -> plain;
            case ParameterizedType generic -> (Class<?>) generic.getRawType();
            case TypeVariable<?> variable ->
                erase(arguments.getOrDefault(variable, variable.getBounds()[0]), arguments);
            default -> Object[].class; // An array of a generic type
        };
    }

    private static void addAnnotations(Annotation[] annotations, Set<Class<?>> found) {
        for (var annotation : annotations) {
            if (found.add(annotation.annotationType())) {
                addAnnotations(annotation.annotationType().getAnnotations(), found);
            }
        }
    }
}
