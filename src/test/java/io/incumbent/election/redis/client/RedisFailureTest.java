package io.incumbent.election.redis.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the classification of error replies from Redis 6.2 and Redis 7. */
class RedisFailureTest {

    private static final String SCRIPT_ERROR_PREFIX =
            "ERR Error running script (call to f_d3c21d0c2b9ca22f8): @user_script:27: ";

    @ParameterizedTest
    @CsvSource({
        "NOAUTH Authentication required., PASSWORD_MISSING",
        "-NOAUTH Authentication required., PASSWORD_MISSING",
        "ERR Protocol error: unauthenticated multibulk length, PASSWORD_MISSING",
        "WRONGPASS invalid username-password pair, PASSWORD_REFUSED",
        "NOPERM this user has no permissions, RIGHTS_MISSING",
        "ERR The user executing the script can't publish to the channel mentioned in the command, RIGHTS_MISSING",
        "ERR ACL failure in script: User app has no permissions to access the 'other' channel, RIGHTS_MISSING",
        "READONLY You can't write against a read only replica., READ_ONLY",
        "MASTERDOWN Link with MASTER is down, PRIMARY_DOWN",
        "NOREPLICAS Not enough good replicas to write., REPLICAS_MISSING",
        "OOM command not allowed when used memory > 'maxmemory'., OUT_OF_MEMORY",
        "MISCONF Redis is configured to save RDB snapshots, DISK_UNWRITABLE",
        "LOADING Redis is loading the dataset in memory, LOADING",
        "MOVED 3999 127.0.0.1:6381, CLUSTER_NODE",
        "CLUSTERDOWN Hash slot not served, CLUSTER_DOWN",
        "ERR max number of clients reached, TOO_MANY_CONNECTIONS",
        "WRONGTYPE Operation against a key holding the wrong kind of value, REFUSED",
        "EXECABORT, REFUSED",
        "ERR unknown command, REFUSED",
        "CONNECTION_CLOSED, CONNECTION_CLOSED",
    })
    void classifiesErrorReplyRegardlessOfWrapping(String reply, RedisFailure kind) {
        var error = new IllegalStateException(reply);

        assertThat(RedisFailure.of(error)).isEqualTo(kind);
        assertThat(RedisFailure.of(new ExecutionException(new CompletionException(error))))
                .isEqualTo(kind);
        assertThat(RedisFailure.of(new IllegalStateException(null, error))).isEqualTo(kind);
    }

    @ParameterizedTest
    @CsvSource({
        "@user_script: 27: -OOM command not allowed when used memory > 'maxmemory'., OUT_OF_MEMORY",
        "@user_script: 27: -READONLY You can't write against a read only replica., READ_ONLY",
        "@user_script: 27: -NOREPLICAS Not enough good replicas to write., REPLICAS_MISSING",
        "@user_script: 27: The user executing the script can't run this command or subcommand, RIGHTS_MISSING",
        "Script killed by user with SCRIPT KILL..., REFUSED",
    })
    void classifiesScriptErrorFromRedis62(String error, RedisFailure kind) {
        assertThat(RedisFailure.of(new IllegalStateException(SCRIPT_ERROR_PREFIX + error)))
                .isEqualTo(kind);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "OK", "ERROR: relation \"leadership\" does not exist", "the key holds WRONGTYPE and OOM "})
    void classifiesNonRedisErrorAsOther(String text) {
        assertThat(RedisFailure.of(new SQLException(text))).isEqualTo(RedisFailure.OTHER);
    }

    @Test
    void terminatesOnCircularCauseChain() {
        var outer = new Exception("outer");
        outer.initCause(new Exception("inner", outer));

        assertThat(RedisFailure.of(outer)).isEqualTo(RedisFailure.OTHER);
    }
}
