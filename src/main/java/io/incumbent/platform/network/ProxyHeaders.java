package io.incumbent.platform.network;

import java.util.regex.Pattern;

/** Recognizes a forwarded request, so that the API and the proxy agree on which clients are remote. */
public final class ProxyHeaders {

    /**
     * The headers that reverse proxies, CDNs and service meshes add, such as X-Forwarded-For and X-Real-IP. The load
     * balancer configurations in the manual add Incumbent-Request-Id. Any separator matches, because CGI, WSGI and PHP
     * treat all punctuation alike.
     */
    private static final Pattern NAME =
            Pattern.compile("(?i).*forwarded.*|.*[\\W_]ip|via|cdn.loop|x.envoy.+|l5d.+|incumbent.request.id");

    private ProxyHeaders() {}

    /** Returns whether a request with this header says that a proxy has passed it on. */
    public static boolean indicatesForwarding(CharSequence name) {
        return NAME.matcher(name).matches();
    }
}
