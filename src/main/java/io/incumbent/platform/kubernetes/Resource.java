package io.incumbent.platform.kubernetes;

/** The resource types that Incumbent reads or writes. All of them are namespaced and have API version v1. */
public enum Resource {
    PODS("", "pods"),
    SERVICES("", "services"),
    ENDPOINT_SLICES("discovery.k8s.io", "endpointslices"),
    EVENTS("events.k8s.io", "events");

    private final String group;
    private final String plural;

    Resource(String group, String plural) {
        this.group = group;
        this.plural = plural;
    }

    String path(String namespace) {
        return (group.isEmpty() ? "/api" : "/apis/" + group) + "/v1/namespaces/" + namespace + "/" + plural;
    }

    /** Returns the RBAC rule that allows the verb on this resource. */
    String rbacRule(String verb) {
        return "apiGroups: [\"" + group + "\"], resources: [" + plural + "], verbs: [" + verb + "]";
    }

    @Override
    public String toString() {
        return plural;
    }
}
