package io.incumbent.client;

/** Starts or stops the application's work. */
@FunctionalInterface
public interface TermCallback {

    void accept(Term term) throws Exception;
}
