package io.incumbent.api.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.platform.config.Resources;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.Response;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Serves the OpenAPI document, either as the original YAML or converted to JSON. The document is loaded on demand.
 *
 * <p>The API is contract-first, so the document is not generated from the resources. Tests compare its operations with
 * {@link Endpoints}, and its examples, fields and limits with actual responses.
 */
@Path("/q")
@RunOnVirtualThread
class OpenApiResource {

    private static final String DOCUMENT = "/META-INF/openapi.yaml";

    /** Converting the document is expensive, and anyone may request it. */
    private byte @Nullable [] converted;

    @GET
    @Path("openapi")
    public Response negotiate(
            @QueryParam("format") @Nullable String format, @HeaderParam(HttpHeaders.ACCEPT) @Nullable String accept)
            throws IOException {
        boolean wantsJson =
                "json".equalsIgnoreCase(format) || (accept != null && accept.contains(MediaType.APPLICATION_JSON));
        return wantsJson ? json() : yaml();
    }

    @GET
    @Path("openapi.yaml")
    public Response yaml() {
        return Response.ok(Resources.readString(DOCUMENT), "application/yaml;charset=UTF-8")
                .build();
    }

    @GET
    @Path("openapi.json")
    public Response json() throws IOException {
        return Response.ok(convertOnce(), "application/json;charset=UTF-8").build();
    }

    private synchronized byte[] convertOnce() throws IOException {
        if (converted == null) {
            converted = new YAMLMapper()
                    .readTree(Resources.readString(DOCUMENT))
                    .toPrettyString()
                    .getBytes(UTF_8);
        }
        return converted;
    }
}
