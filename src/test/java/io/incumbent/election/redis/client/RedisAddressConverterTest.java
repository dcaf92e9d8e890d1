package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vertx.redis.client.impl.RedisURI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the converter rejects addresses whose password the Redis client would parse incorrectly. */
class RedisAddressConverterTest {

    private final RedisAddressConverter converter = new RedisAddressConverter();

    @ParameterizedTest
    @ValueSource(
            strings = {"redis://h:6379?password=a%26b", "redis://h/1?db=1&password=%26", "unix:///r.sock?password=a%26b"
            })
    void rejectsUnparsablePasswordWithoutRevealingIt(String address) {
        assertThatThrownBy(() -> converter.convert(address))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("quarkus.redis.password")
                .hasMessageNotContaining("%26");
    }

    /** The client would connect to a host that is a part of the password, or to localhost. */
    @ParameterizedTest
    @ValueSource(strings = {"redis://:Tiger@Zebra#Koala@h", "redis://:12345#Zebra@h", "redis://u:12/x?y=z@h:6379"})
    void rejectsPasswordThatIsNotEncoded(String address) {
        assertThatThrownBy(() -> converter.convert(address)).hasMessageContaining("Percent-encode");
    }

    @Test
    void explainsThatHostMustNotContainUnderscore() {
        assertThatThrownBy(() -> converter.convert("redis://:secret@my_redis:6379/1"))
                .hasMessageContainingAll("underscores", "network alias");
        assertThat(converter.convert("redis://my_user:a_b@redis?password=c_d")).isNotEmpty();
    }

    @Test
    void preservesOtherEncodedPasswords() {
        assertThat(new RedisURI(converter.convert("redis://:a%26b@h:6379")).password())
                .isEqualTo("a&b");
        assertThat(new RedisURI(converter.convert("redis://h?password=a%25%3D%23%2Bb")).password())
                .isEqualTo("a%=#+b");
    }
}
