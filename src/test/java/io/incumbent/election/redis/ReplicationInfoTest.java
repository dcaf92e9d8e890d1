package io.incumbent.election.redis;

import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.election.store.RedisReplicas;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class ReplicationInfoTest {
    private static final String PRIMARY = """
            role:master
            connected_slaves:3
            slave0:ip=::1,port=1,state=online,offset=90,lag=40
            slave1:ip=::1,port=1,state=online,offset=100,lag=1
            slave2:ip=::1,port=2,state=send_bulk,offset=100,lag=0
            master_replid:ab
            master_repl_offset:100
            """;

    @Test
    void learnsNeitherDeadConnectionsNorSnapshotsAsReplicas() {
        var info = parse(PRIMARY);
        var replicas = new RedisReplicas(OptionalInt.empty());
        replicas.onCount(info.replicas().size(), info.respondingReplicas());

        assertThat(replicas.expected()).hasValue(1);
    }

    @Test
    void comparesOffsetsOnlyWithinOneStream() {
        assertThat(parse(PRIMARY).replicasThatReached(parse(PRIMARY))).isOne();
        assertThat(parse(PRIMARY.replace(":ab", ":cd")).replicasThatReached(parse(PRIMARY)))
                .isZero();
    }

    @Test
    void replicasWithoutOffsetsAreExpectedButAcknowledgeNothing() {
        var info = parse("role:master\nconnected_slaves:2\nmaster_replid:ab\nmaster_repl_offset:0");

        assertThat(info.respondingReplicas()).isEqualTo(2);
        assertThat(info.replicasThatReached(info)).isZero();
    }

    @Test
    void ignoresReportOfReplicaAndReportWithoutCount() {
        assertThat(ReplicationInfo.parse(PRIMARY.replace("role:master", "role:slave")))
                .isEmpty();
        assertThat(ReplicationInfo.parse("role:master")).isEmpty();
    }

    private static ReplicationInfo parse(String text) {
        return ReplicationInfo.parse(text).orElseThrow();
    }
}
