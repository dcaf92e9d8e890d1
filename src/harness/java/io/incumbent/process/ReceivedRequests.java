package io.incumbent.process;

import java.util.List;
import java.util.Map;

/** The requests that a delivery target received, and their effects. */
public interface ReceivedRequests {

    /**
     * One delivery request.
     *
     * @param number the signal number in the body
     * @param signal the idempotency key
     * @param order its position in the order of arrival
     * @param receivedAt when it arrived, according to {@link System#nanoTime}
     */
    record DeliveryRequest(int number, String signal, long term, int attempt, long order, long receivedAt) {}

    /** Returns all requests in order of arrival. */
    List<DeliveryRequest> requests();

    /** Returns whether the connection was closed without a response, in which case the attempt may be sent again. */
    boolean wasDisconnected(DeliveryRequest request);

    /** Returns how many times each signal took effect, by signal number. */
    Map<Integer, Integer> effectCounts();

    /** Returns the signal's position in processing order, starting at 1, or 0 if it was never processed. */
    long processingOrder(String signal);

    /** Describes each case in which two requests with the same ordering key were in flight at the same time. */
    List<String> orderingViolations();
}
