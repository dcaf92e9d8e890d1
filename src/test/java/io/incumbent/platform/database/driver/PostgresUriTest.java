package io.incumbent.platform.database.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PostgresUriTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres://h                                        | h/
            postgresql://u:p@h:6432/db                          | h:6432/db?user=u&password=p
            postgres://u%40x:a+b$c%2F:@d@h/my%20db+             | h/my+db%2B?user=u%40x&password=a%2Bb%24c%2F%3A%40d
            postgres://u:@h:/db                                 | h/db?user=u
            postgres://a,[::1]:5433,[::2]/db                    | a,[::1]:5433,[::2]/db
            postgres:///?host=a,b&port=1,2&dbname=db&user=u@x   | a:1,b:2/db?user=u%40x
            postgres://h/db?connect_timeout=9&application_name=a | h/db?connectTimeout=9&ApplicationName=a
            postgres://h/db?options=-c%20a=b+-c%20c%3Dd         | h/db?options=-c+a%3Db+-c+c%3Dd
            postgres://h/db?channel_binding=require&keepalives=0 | h/db?channelBinding=require&tcpKeepAlive=false
            postgres://h/db?target_session_attrs=any&supa=x     | h/db
            postgres://h/db?pgbouncer=true&socketTimeout=5      | h/db?prepareThreshold=0&socketTimeout=5
            postgres://h/db?sslmode=verify-full&ssl=true        | h/db?sslmode=verify-full
            postgres://h/db?sslmode=require&sslmode=verify-full | h/db?sslmode=verify-full
            postgres://h:5433/db?host=other                     | other:5433/db
            postgres://:5433/db?host=a,::1                      | a:5433,[::1]:5433/db
            postgres://a:1,b/db?host=c,d                        | c:1,d/db
            postgres://a,b/db?host=c                            | c/db
            postgres://a:1,b:2/db?port=3                        | a:3,b:3/db
            postgres://h:1/db?host=other:2                      | other:2/db
            postgres://h/db?sslrootcert=/tls/run@job.crt        | h/db?sslrootcert=%2Ftls%2Frun%40job.crt
            postgres://u:p@h?dbname=a@b                         | h/a%40b?user=u&password=p
            postgres://h?user=u@x                               | h/?user=u%40x
            postgres://u:a?b=c#d@h/db                           | h/db?user=u&password=a%3Fb%3Dc%23d
            postgres://h/db?%73slmode=require                   | h/db?sslmode=require
            postgres://h/db?require_auth=scram-sha-256          | h/db?requireAuth=scram-sha-256
            postgres://h/db?sslrootcert=system                  | h/db?sslrootcert=system&sslmode=verify-full
            """)
    void translatesUri(String uri, String expected) {
        assertThat(PostgresUri.toJdbcUrl(new DatabaseConfig.UrlConverter().convert(uri)))
                .isEqualTo("jdbc:postgresql://" + expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            postgres://u:hunter2/x@h/db                        | Percent-encode
            postgres://u:1/?hunter2@h/db                       | Percent-encode
            postgres://u:1/?hunter2=x@h/db                     | Percent-encode
            postgres://u:a@b?hunter2ssl=x@h/db                 | Percent-encode
            postgres://u:hunter2%@h/db                         | %25
            jdbc:postgresql://h/db?password=hunter2%           | %25
            jdbc:postgresql://u:hunter2@h/db                   | Remove the prefix jdbc:
            postgres://u:hunter2@/db?host=/run/postgresql      | Unix-domain sockets
            postgres://::1/db                                  | [IPv6 address]
            postgres://h:70000/db                              | between 1 and 65535
            postgres://a,b,c/db?port=1,2                       | one port for each host
            postgres://h/db?sslmode=verify                     | verify-ca, verify-full
            postgres://h/db?sslmod=require                     | sslmod is not supported
            postgres://h/db?sslcrl=revoked.pem                 | sslcrl is not supported
            postgres://h/db?passfile=pgpass                    | passfile is not supported
            postgres://h/db?sslmode=require&sslrootcert=system | requires sslmode=verify-full
            postgres://h/db?target_session_attrs=standby       | connects to the primary
            postgres://h/db?connect_timeout=5s                 | number of seconds
            ${DATABASE_URL}                                    | variable that is not set
            host=h password=hunter2                            | expected a PostgreSQL URL
            """)
    void rejectsUrlThatCannotWork(String url, String advice) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DatabaseConfig.UrlConverter().convert(url))
                .withMessageContaining(advice)
                .withMessageNotContaining("hunter2");
    }

    @Test
    void listsIgnoredParameters() {
        assertThat(PostgresUri.ignoredParameters("postgres://h/db?schema=public&pgbouncer=true&connection_limit=1"))
                .containsExactly("schema", "connection_limit");
    }
}
