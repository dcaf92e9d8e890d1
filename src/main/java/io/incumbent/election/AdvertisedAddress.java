package io.incumbent.election;

import java.util.Optional;

/**
 * What this instance registers as its address.
 *
 * @param url the URL of its proxy, or empty if the proxy is disabled
 */
public record AdvertisedAddress(Optional<String> url) {}
