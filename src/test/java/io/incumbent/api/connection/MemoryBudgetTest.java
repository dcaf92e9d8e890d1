package io.incumbent.api.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemoryBudgetTest {

    private final MemoryBudget budget = new MemoryBudget(100, connection -> {
        var _ = connection.close();
    });

    @Test
    void closesOldestOfTheLargeConnections() {
        var connections = List.of(open(5), open(30), open(30), open(40));

        assertThat(connections).extracting(Channel::isOpen).containsExactly(true, false, true, true);
    }

    @Test
    void closedConnectionUsesNoMemory() {
        var closed = open(10);
        var _ = closed.close();
        budget.update(closed, 10);

        assertThat(open(100).isOpen()).isTrue();
    }

    private Channel open(long bytes) {
        var connection = new EmbeddedChannel();
        budget.add(connection);
        budget.update(connection, bytes);
        return connection;
    }
}
