package io.incumbent.chart;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/** The Kubernetes objects that the chart renders. */
record Manifests(List<JsonNode> objects) {

    static final String COMPONENT = "app.kubernetes.io/component";

    /**
     * A pod or pod template.
     *
     * @param owner the kind and name of the object that defines it
     */
    record Pod(String owner, Map<String, String> labels, Map<String, String> annotations, JsonNode spec) {

        JsonNode container() {
            return spec.path("containers").path(0);
        }

        String component() {
            return labels.getOrDefault(COMPONENT, "");
        }
    }

    List<JsonNode> all(String kind) {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals(kind))
                .toList();
    }

    /** Returns the object of the given kind named {@code demo-incumbent<suffix>}. Fails unless there is exactly one. */
    JsonNode findOne(String kind, String suffix) {
        return named(kind, "demo-incumbent" + suffix);
    }

    JsonNode named(String kind, String name) {
        var found =
                all(kind).stream().filter(object -> name(object).equals(name)).toList();
        if (found.size() != 1) {
            throw new AssertionError("expected one " + kind + " " + name + ", found " + found.size());
        }
        return found.getFirst();
    }

    /** Returns the Job of a hook, such as {@code migrate}. Its name ends with a hash. */
    JsonNode job(String hook) {
        return all("Job").stream()
                .filter(job -> name(job).matches("demo-incumbent-" + hook + "-\\p{XDigit}{8}"))
                .findFirst()
                .orElseThrow(() -> new AssertionError("there is no Job for the hook " + hook));
    }

    JsonNode deployment() {
        return findOne("Deployment", "");
    }

    Pod instance() {
        return pod(deployment(), deployment().at("/spec/template"));
    }

    List<Pod> pods() {
        return objects.stream()
                .filter(object -> object.path("kind").asText().equals("Pod")
                        || object.at("/spec/template").isObject())
                .map(object ->
                        pod(object, object.at("/spec/template").isObject() ? object.at("/spec/template") : object))
                .toList();
    }

    private static Pod pod(JsonNode owner, JsonNode template) {
        return new Pod(
                owner.path("kind").asText() + " " + name(owner),
                toStringMap(template.at("/metadata/labels")),
                toStringMap(template.at("/metadata/annotations")),
                template.path("spec"));
    }

    /** Returns the {@link Pod#owner} of each pod that matches the selector in the given Service spec. */
    List<String> podsSelectedBy(JsonNode service) {
        var selector = toStringMap(service.path("selector")).entrySet();
        return pods().stream()
                .filter(pod -> pod.labels().entrySet().containsAll(selector))
                .map(Pod::owner)
                .toList();
    }

    /** Returns the value of {@code incumbent.routing}. */
    String routing() {
        return environment(instance().container()).getOrDefault("INCUMBENT_ROUTING", "");
    }

    /**
     * Returns the rules of all bound Roles, such as {@code pods [get, list]}. A rule that is restricted to specific
     * resources includes their names.
     *
     * @param hook the Helm hook that creates the Roles, or empty for Roles that are part of the release
     */
    List<String> permissions(String hook) {
        var bound = all("RoleBinding").stream()
                .filter(binding -> hook(binding).equals(hook))
                .map(binding -> binding.at("/roleRef/name").asText())
                .toList();
        return all("Role").stream()
                .filter(role -> hook(role).equals(hook) && bound.contains(name(role)))
                .flatMap(role -> role.path("rules").valueStream())
                .map(rule -> joinField(rule, "resources")
                        + joinField(rule, "resourceNames")
                        + rule.path("verbs").valueStream().map(JsonNode::asText).toList())
                .toList();
    }

    private static String joinField(JsonNode rule, String field) {
        return rule.path(field).valueStream().map(word -> word.asText() + " ").collect(Collectors.joining());
    }

    static String name(JsonNode object) {
        return object.at("/metadata/name").asText();
    }

    static List<String> names(JsonNode items) {
        return items.valueStream().map(item -> item.path("name").asText()).toList();
    }

    /** Returns the Helm hook of an object, or an empty string if the object is part of the release. */
    static String hook(JsonNode object) {
        return object.at("/metadata/annotations").path("helm.sh/hook").asText();
    }

    static Map<String, String> toStringMap(JsonNode map) {
        return map.properties().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().asText()));
    }

    /** Returns the environment of a container. A reference to a Secret has the form {@code secret/key}. */
    static Map<String, String> environment(JsonNode container) {
        return StreamSupport.stream(container.path("env").spliterator(), false)
                .collect(Collectors.toMap(variable -> variable.path("name").asText(), Manifests::value));
    }

    private static String value(JsonNode variable) {
        var secret = variable.at("/valueFrom/secretKeyRef");
        return secret.isObject()
                ? secret.path("name").asText() + "/" + secret.path("key").asText()
                : variable.path("value").asText();
    }
}
