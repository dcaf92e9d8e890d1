package io.incumbent.api.status;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.incumbent.platform.config.Resources;
import io.incumbent.platform.config.RunMode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.event.Observes;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Serves the web UI, the runbooks and the OpenAPI document. Anyone may request them, so all responses share one copy of
 * each, which is loaded on demand. A REST resource would copy the document for every response.
 *
 * <p>{@code make web} generates the pages. The API is contract-first, so the OpenAPI document is not generated. Tests
 * compare it with the endpoints and with actual responses.
 */
@Singleton
class DocumentRoutes {

    /** Places the routes before the REST resources. */
    private static final int ROUTE_ORDER = -3;

    private record Document(String resource, String mediaType) {}

    private static final Document WEB_UI = new Document("/META-INF/page.html", "text/html");
    private static final Document GROUPS_UI = new Document("/META-INF/groups.html", "text/html");
    private static final Document RUNBOOKS = new Document("/META-INF/runbooks.html", "text/html");
    private static final Document OPENAPI_YAML = new Document("/META-INF/openapi.yaml", "application/yaml");
    /** {@link #load} converts the YAML resource to JSON. */
    private static final Document OPENAPI_JSON = new Document("/META-INF/openapi.yaml", "application/json");

    private final Vertx vertx;
    private final Map<Document, Future<ByteBuf>> contents = new ConcurrentHashMap<>();

    DocumentRoutes(Vertx vertx) {
        this.vertx = vertx;
    }

    void install(@Observes Router router, RunMode runMode) {
        if (runMode == RunMode.OBSERVE) {
            route(router, "/", context -> sendWebUi(context, GROUPS_UI));
        } else {
            route(router, "/", this::sendWebUiToBrowser);
        }
        route(router, "/runbooks", context -> send(context, RUNBOOKS));
        route(router, "/q/openapi", context -> send(context, wantsJson(context) ? OPENAPI_JSON : OPENAPI_YAML));
        route(router, "/q/openapi.json", context -> send(context, OPENAPI_JSON));
        route(router, "/q/openapi.yaml", context -> send(context, OPENAPI_YAML));
    }

    private static void route(Router router, String path, Handler<RoutingContext> handler) {
        router.route(path)
                .method(HttpMethod.GET)
                .method(HttpMethod.HEAD)
                .order(ROUTE_ORDER)
                .handler(handler);
    }

    private void sendWebUiToBrowser(RoutingContext context) {
        if (accepts(context, "text/html")) {
            sendWebUi(context, WEB_UI);
        } else {
            context.next();
        }
    }

    private void sendWebUi(RoutingContext context, Document page) {
        // The page sets all other CSP directives in a <meta> tag, where browsers ignore frame-ancestors.
        context.response().putHeader("Content-Security-Policy", "frame-ancestors 'none'");
        send(context, page);
    }

    private static boolean wantsJson(RoutingContext context) {
        return "json".equalsIgnoreCase(context.request().getParam("format")) || accepts(context, "application/json");
    }

    private static boolean accepts(RoutingContext context, String mediaType) {
        var accept = context.request().getHeader(HttpHeaders.ACCEPT);
        return accept != null && accept.contains(mediaType);
    }

    @SuppressWarnings("deprecation") // Vert.x 4 has no other way to send a buffer without copying it.
    private void send(RoutingContext context, Document document) {
        context.request().resume();
        context.response().putHeader(HttpHeaders.CONTENT_TYPE, document.mediaType() + ";charset=UTF-8");
        var eventLoop = vertx.getOrCreateContext();
        contents.computeIfAbsent(document, _ -> vertx.executeBlocking(() -> load(document)))
                .onSuccess(content -> eventLoop.runOnContext(_ -> context.end(Buffer.buffer(content.duplicate()))))
                .onFailure(context::fail);
    }

    private static ByteBuf load(Document document) throws IOException {
        var text = Resources.readString(document.resource());
        if (document.equals(OPENAPI_JSON)) {
            text = new YAMLMapper().readTree(text).toPrettyString();
        }
        var bytes = text.getBytes(UTF_8);
        return Unpooled.unreleasableBuffer(
                Unpooled.directBuffer(bytes.length, bytes.length).writeBytes(bytes));
    }
}
