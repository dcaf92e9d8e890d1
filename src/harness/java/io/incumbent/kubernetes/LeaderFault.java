package io.incumbent.kubernetes;

import static io.incumbent.kubernetes.Cluster.await;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Duration;

/** A fault that affects the leader or the whole Helm release while it is receiving requests. */
public enum LeaderFault implements Disruption {
    STEPPED_DOWN("incumbent step-down", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("exec", leader.name(), "--", "incumbent", "step-down");
        }
    },
    TRANSFERRED("incumbent transfer", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            var instances = namespace.kubectl("exec", leader.name(), "--", "incumbent", "instances", "--json");
            var successor = new JsonArray(instances)
                    .stream()
                            .map(JsonObject.class::cast)
                            .filter(instance -> instance.getBoolean("mayTakeOver"))
                            .findFirst()
                            .orElseThrow();
            namespace.kubectl("exec", leader.name(), "--", "incumbent", "transfer", successor.getString("instance"));
        }
    },
    POD_DELETED("kubectl delete pod", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("delete", "pod", leader.name(), "--wait=false");
        }
    },
    POD_DELETED_AND_NOT_REPLACED("kubectl delete pod, replacement cannot be scheduled", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("cordon", "--selector=kubernetes.io/os=linux");
            POD_DELETED.inject(namespace, release, leader);
        }

        @Override
        public void heal(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("uncordon", "--selector=kubernetes.io/os=linux");
        }
    },
    POD_DELETED_BY_FORCE("kubectl delete pod --force", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("delete", "pod", leader.name(), "--force", "--grace-period=0");
        }
    },
    PROCESS_KILLED("process killed", true) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            sendOsSignal(namespace, leader, "KILL");
        }
    },
    PROCESS_STOPPED("process frozen until a standby takes over", true) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            sendOsSignal(namespace, leader, "STOP");
        }

        @Override
        public void heal(Namespace namespace, Release release, Pod leader) {
            // The process may be gone if its liveness probe has just failed.
            namespace.cluster().signal(leader, "CONT");
        }
    },
    NODE_DRAINED("kubectl drain of the leader's node", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.cluster().drain(leader.node(), release.selector());
        }

        @Override
        public void heal(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("uncordon", leader.node());
        }
    },
    API_UNREACHABLE("process killed while the Kubernetes API is unreachable", true) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            var pods = release.pods();
            long previousTerm = release.leaderTerm().orElse(0L);
            try {
                pods.forEach(namespace.cluster()::blockApi);
                sendOsSignal(namespace, leader, "KILL");
                await("a new leader")
                        .atMost(TIMEOUT)
                        .until(() -> release.leaderTerm().orElse(0L) > previousTerm);
            } finally {
                pods.forEach(namespace.cluster()::unblockApi);
            }
        }
    },
    ROLLOUT("kubectl rollout restart", false) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.kubectl("rollout", "restart", "deployment", release.name());
        }
    },
    NODE_PARTITIONED("network partition of the leader's node", true) {
        @Override
        public void inject(Namespace namespace, Release release, Pod leader) {
            namespace.cluster().disconnect(leader.node());
        }

        @Override
        public void heal(Namespace namespace, Release release, Pod leader) {
            namespace.cluster().reconnect(leader.node());
        }
    };

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final String description;
    private final boolean requiresNodeAccess;

    private static void sendOsSignal(Namespace namespace, Pod leader, String name) {
        if (!namespace.cluster().signal(leader, name)) {
            throw new AssertionError("no process found for " + leader.name() + " on " + leader.node());
        }
    }

    LeaderFault(String description, boolean requiresNodeAccess) {
        this.description = description;
        this.requiresNodeAccess = requiresNodeAccess;
    }

    @Override
    public String description() {
        return description;
    }

    /** Returns whether this fault requires access to the nodes. */
    public boolean requiresNodeAccess() {
        return requiresNodeAccess;
    }
}
