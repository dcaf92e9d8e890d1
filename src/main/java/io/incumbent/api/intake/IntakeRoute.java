package io.incumbent.api.intake;

import io.incumbent.api.body.BodyBudget;
import io.incumbent.api.body.BodyReader;
import io.incumbent.api.http.EarlyRejection;
import io.incumbent.api.http.Problem;
import io.incumbent.platform.config.RunMode;
import io.incumbent.platform.time.Ticker;
import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SenderConnection;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.SignalsConfig.Authentication;
import io.incumbent.webhook.intake.parse.ResolvedSource;
import io.incumbent.webhook.intake.parse.SourceResolver;
import io.incumbent.webhook.intake.pipeline.Intake;
import io.incumbent.webhook.intake.rejection.RejectedSignals;
import io.incumbent.webhook.intake.source.Reply;
import io.incumbent.webhook.intake.source.Source;
import io.incumbent.webhook.signal.SignalBody;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpHeaders;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.net.impl.ConnectionBase;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Serves {@code POST /signals} and {@code POST /signals/{source}}, which are documented in META-INF/openapi.yaml. These
 * are Vert.x routes instead of REST resources, because the REST layer reads the body itself and, with HTTP/2, rejects a
 * request whose body has already been read.
 */
@ApplicationScoped
class IntakeRoute {

    private static final String PATH = "/signals";
    private static final String SOURCE_PATH = "/signals/:source";

    /** Runs before header validation, so that the requests that it rejects are recorded too. */
    private static final int BEFORE_VALIDATION_ORDER = Integer.MIN_VALUE + 1;

    /** Runs after header validation, but before Quarkus limits the body size and dispatches to REST resources. */
    private static final int RECEIVE_ORDER = Integer.MIN_VALUE + 3;

    private static final CharSequence JSON_TYPE = HttpHeaders.createOptimized("application/json");

    private final Intake intake;
    private final RejectionRecorder rejectionRecorder;
    private final IntakeResponses responses;
    private final BodyReader bodyReader;
    private final String defaultAuthScheme;
    private final SourceResolver sources;
    private final ReadDelays readDelays;

    IntakeRoute(
            Vertx vertx,
            Intake intake,
            SignalsConfig config,
            SourceResolver sources,
            RejectedSignals rejectedSignals,
            MeterRegistry registry,
            BodyBudget budget,
            Ticker ticker,
            @ConfigProperty(name = "quarkus.http.read-timeout") Duration readTimeout) {
        this.intake = intake;
        this.sources = sources;
        this.readDelays = new ReadDelays(ticker);
        this.rejectionRecorder = new RejectionRecorder(
                rejectedSignals, new BasicAuthChallenges(sources.settingsByName(), registry), sources);
        // Standard-Webhooks is not a registered authentication scheme, but it tells the sender what is missing.
        this.defaultAuthScheme =
                config.authentication().equals(Optional.of(Authentication.BEARER)) ? "Bearer" : "Standard-Webhooks";
        this.responses = new IntakeResponses(
                config.standbyPolicy(), Math.toIntExact(config.retryAfter().toSeconds()));
        this.bodyReader = new BodyReader(vertx, config.maxBodyBytes(), readTimeout, budget, responses.overloaded());
    }

    void install(@Observes Router router, RunMode runMode, Vertx vertx) {
        if (runMode == RunMode.OBSERVE) {
            return; // An observer accepts no webhooks, and some of these routes would run before its path filter.
        }
        vertx.setPeriodic(ReadDelays.TICK_INTERVAL.toMillis(), _ -> readDelays.tick());
        router.post(PATH).order(BEFORE_VALIDATION_ORDER).handler(rejectionRecorder::observe);
        router.post(PATH).order(RECEIVE_ORDER).handler(this::receive);
        for (var method : List.of(HttpMethod.OPTIONS, HttpMethod.GET, HttpMethod.HEAD)) {
            router.route(method, SOURCE_PATH).order(BEFORE_VALIDATION_ORDER).handler(this::handleVerification);
        }
        router.post(SOURCE_PATH).order(BEFORE_VALIDATION_ORDER).handler(unlessReservedPath(rejectionRecorder::observe));
        router.post(SOURCE_PATH).order(RECEIVE_ORDER).handler(unlessReservedPath(this::receive));
    }

    private static Handler<RoutingContext> unlessReservedPath(Handler<RoutingContext> handler) {
        return context -> {
            if (Source.RESERVED_NAMES.contains(context.pathParam("source"))) {
                context.next();
            } else {
                handler.handle(context);
            }
        };
    }

    /** Responds to the verification request that some providers send before their first webhook. */
    private void handleVerification(RoutingContext context) {
        var head = readHead(context);
        var method = context.request().method().name();
        var reply = findFirstSource(head).flatMap(source -> source.replyToChallenge(method, head.values()));
        if (reply.isPresent()) {
            send(context, reply.get());
        } else {
            context.next();
        }
    }

    /** Unlike {@link SourceResolver#resolve}, this also finds a source if the request specifies several. */
    private Optional<Source> findFirstSource(IntakeRequest.Head head) {
        return Optional.ofNullable(sources.settingsByName().get(SourceResolver.firstName(head.sourceNames())));
    }

    private static Future<Void> send(RoutingContext context, Reply reply) {
        reply.headers().forEach(context.response()::putHeader);
        return context.response().setStatusCode(reply.status()).end(reply.body());
    }

    private void receive(RoutingContext context) {
        var head = readHead(context);
        RejectionRecorder.recordHead(context, head);
        var source = sources.resolve(head.sourceNames());
        var rejection = intake.rejectEarly(head, source);
        var problem = rejection.flatMap(responses::toProblem);
        if (problem.isPresent()) {
            RejectionRecorder.recordReason(context, rejection.orElseThrow());
            addAuthChallenge(context, head, problem.get());
            EarlyRejection.send(context.vertx(), context.request(), problem.get());
        } else {
            bodyReader.read(
                    context.request(), body -> store(context, head, new SignalBody(body), source), bodyProblem -> {
                        RejectionRecorder.recordReason(context, bodyProblem, source.retries());
                        EarlyRejection.send(context.vertx(), context.request(), bodyProblem);
                    });
        }
    }

    private void store(RoutingContext context, IntakeRequest.Head head, SignalBody body, ResolvedSource source) {
        var response = context.response();
        var channel = ((ConnectionBase) context.request().connection()).channel();
        // The response learns of a closed channel only later, and the channel outlives a canceled HTTP/2 stream.
        var sender = new SenderConnection(
                readDelays::tick, () -> channel.isOpen() && !response.closed(), new AfterNextRead(channel));
        var request = new IntakeRequest(head, body, sender, new CompletableFuture<>());
        var eventLoop = context.vertx().getOrCreateContext();
        var _ = intake.submit(request, source)
                .whenComplete((result, failure) -> eventLoop.runOnContext(_ -> {
                    if (result == null) {
                        request.successSent().complete(false);
                        context.fail(failure);
                    } else {
                        respond(context, request, source, result);
                    }
                }));
    }

    /** Returns the source name in the path, or else those in the query string. */
    static List<String> sourceNames(RoutingContext context) {
        var inPath = context.pathParam("source");
        if (inPath != null) {
            return List.of(inPath);
        }
        return context.request().query() == null ? List.of() : context.queryParam("source");
    }

    private static IntakeRequest.Head readHead(RoutingContext context) {
        var headers = context.request().headers();
        return new IntakeRequest.Head(
                sourceNames(context),
                context.pathParam("source") != null,
                headers::getAll,
                name -> queryValues(context, name),
                Optional.ofNullable(headers.get(HttpHeaders.CONTENT_TYPE)),
                headers::entries,
                new AtomicBoolean());
    }

    /** Returns the values of a query parameter. The empty name selects the whole query string, including the '?'. */
    private static List<String> queryValues(RoutingContext context, String name) {
        if (!name.isEmpty()) {
            return context.queryParam(name);
        }
        var query = context.request().query();
        return query == null ? List.of() : List.of("?" + query);
    }

    private void respond(RoutingContext context, IntakeRequest request, ResolvedSource source, IntakeResult result) {
        RejectionRecorder.recordReason(context, result);
        var problem = responses.toProblem(result);
        if (problem.isEmpty()
                && !(result instanceof IntakeResult.Challenged)
                && !context.response().closed()) {
            sendSuccess(context, source, result)
                    .onComplete(written -> request.successSent().complete(written.succeeded()));
            return;
        }
        request.successSent().complete(false);
        if (problem.isPresent()) {
            addAuthChallenge(context, request.head(), problem.get());
            problem.get().send(context.response());
        } else if (result instanceof IntakeResult.Challenged(var reply)) {
            send(context, reply);
        }
    }

    private static Future<Void> sendSuccess(RoutingContext context, ResolvedSource source, IntakeResult result) {
        var customReply = source.settings().flatMap(Source::successResponse);
        return customReply.isPresent()
                ? send(context, customReply.get())
                : context.response()
                        .putHeader(HttpHeaders.CONTENT_TYPE, JSON_TYPE)
                        .end(IntakeResponses.toJson(result));
    }

    /** Adds the WWW-Authenticate header, which every 401 response must have (RFC 9110, section 15.5.2). */
    private void addAuthChallenge(RoutingContext context, IntakeRequest.Head head, Problem problem) {
        if (problem.status() == 401) {
            var scheme =
                    findFirstSource(head).flatMap(Source::wwwAuthenticateScheme).orElse(defaultAuthScheme);
            context.response().putHeader("WWW-Authenticate", scheme + " realm=\"incumbent\"");
        }
    }
}
