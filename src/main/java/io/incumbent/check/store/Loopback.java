package io.incumbent.check.store;

import java.util.regex.Pattern;

/** Recognizes the hosts for which a connection needs no TLS, because it never leaves the machine. */
final class Loopback {

    private static final Pattern HOST = Pattern.compile("(?i)localhost|127(\\.\\d+){3}|\\[?::1]?");

    private Loopback() {}

    static boolean matches(String host) {
        return HOST.matcher(host).matches();
    }
}
