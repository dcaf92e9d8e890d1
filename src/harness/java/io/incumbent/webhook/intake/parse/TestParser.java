package io.incumbent.webhook.intake.parse;

import io.incumbent.webhook.intake.IntakeRequest;
import io.incumbent.webhook.intake.IntakeResult;
import io.incumbent.webhook.intake.SignalsConfig;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.source.Source;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;

/** Resolves the source of a request as the HTTP layer does, and passes both to a {@link SignalParser}. */
public final class TestParser {

    public final SignalParser parser;
    public final SourceResolver resolver;

    public TestParser(SignalsConfig config, Map<String, Source> sources, boolean production, InstantSource clock) {
        this.resolver = new SourceResolver(config, sources, production, clock);
        this.parser = new SignalParser(config, resolver);
    }

    public ResolvedSource sourceOf(IntakeRequest.Head head) {
        return resolver.resolve(head.sourceNames());
    }

    void checkHead(IntakeRequest.Head head) {
        parser.checkHead(head, sourceOf(head));
    }

    NewSignal parse(IntakeRequest request) {
        return parser.parse(request, sourceOf(request.head()));
    }

    Optional<IntakeResult> replyToChallenge(IntakeRequest request) {
        return parser.replyToChallenge(request, sourceOf(request.head()));
    }
}
