package io.incumbent.platform.os;

import java.lang.foreign.Arena;

/** Configures how glibc resolves host names in this process. */
public final class NameService {

    private NameService() {}

    /** Overrides {@code /etc/nsswitch.conf}. If that file is missing, some glibc versions query DNS first. */
    public static void useHostsFileThenDns() {
        try (var arena = Arena.ofConfined()) {
            Libc.__NSS_CONFIGURE_LOOKUP.require(
                    "configure name resolution", Libc.cString(arena, "hosts"), Libc.cString(arena, "files dns"));
        }
    }
}
