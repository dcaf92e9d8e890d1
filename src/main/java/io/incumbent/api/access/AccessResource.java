package io.incumbent.api.access;

import io.quarkus.security.identity.SecurityIdentity;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.core.http.HttpServerRequest;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.MediaType;
import java.util.Map;
import java.util.TreeMap;

/** Reports the role and permissions of the caller's token, so that the web UI offers only permitted actions. */
@Path("/access")
@Produces(MediaType.APPLICATION_JSON)
@RunOnVirtualThread
class AccessResource {

    private final AccessRules rules;
    private final OriginResolver origins;
    private final SecurityIdentity identity;

    AccessResource(AccessRules rules, OriginResolver origins, SecurityIdentity identity) {
        this.rules = rules;
        this.origins = origins;
        this.identity = identity;
    }

    @GET
    public Map<String, Object> access(@Context HttpServerRequest request) {
        var origin = origins.resolve(request);
        var response = new TreeMap<String, Object>();
        response.put("role", Role.highestOf(identity).map(Role::code).orElse("none"));
        response.put("maySee", rules.isGranted(Permission.VIEW_INSTANCES, origin, identity));
        response.put("mayRead", rules.isGranted(Permission.READ_SIGNALS, origin, identity));
        response.put("mayRetry", rules.isGranted(Permission.PROCESS_SIGNALS, origin, identity));
        response.put("maySteer", rules.isGranted(Permission.OPERATE, origin, identity));
        return response;
    }
}
