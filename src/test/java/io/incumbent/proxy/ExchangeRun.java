package io.incumbent.proxy;

import java.util.concurrent.CompletableFuture;

/** One run of a script, which its client and the application share. */
record ExchangeRun(
        ScriptedExchange script, Transfer upload, Transfer download, CompletableFuture<String> applicationView) {

    ExchangeRun(ScriptedExchange script) {
        this(script, new Transfer(script.request()), new Transfer(script.response()), new CompletableFuture<>());
    }
}
