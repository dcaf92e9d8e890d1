package io.incumbent.election;

import java.util.Optional;

/** The URL of this instance's proxy, which it registers as its address. It is empty if the proxy is disabled. */
public record AdvertisedAddress(Optional<String> url) {}
