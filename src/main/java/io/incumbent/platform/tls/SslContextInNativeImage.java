package io.incumbent.platform.tls;

import com.oracle.svm.core.annotate.Substitute;
import com.oracle.svm.core.annotate.TargetClass;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.security.Provider;

/**
 * Keeps Netty's OpenSSL provider, whose library is absent, out of the native image. Quarkus substitutes the factory of
 * client contexts for this purpose, but not the overload that Netty 4.1.136 added. Each of its branches for OpenSSL
 * begins with the check below, so a check that always fails makes them unreachable.
 *
 * <p>Delete this class when upgrading to Quarkus 3.33.3.1 or later, which substitutes both overloads.
 */
@TargetClass(SslContext.class)
final class SslContextInNativeImage {

    private SslContextInNativeImage() {}

    @Substitute
    private static void verifyNullSslContextProvider(SslProvider provider, Provider contextProvider) {
        throw new UnsupportedOperationException("The native binary supports only the JDK's TLS provider.");
    }
}
