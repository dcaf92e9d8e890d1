package io.incumbent.webhook.operations;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;

/**
 * The state in which a signal was selected. The attempt number reveals a delivery that has led to the same status.
 *
 * @param status the stored status, which may have been introduced by a newer version
 * @param arrival the position of the signal in the order of arrival
 */
record SelectedSignal(UUID signal, String status, int attempt, long arrival) {

    static SelectedSignal fromRow(ResultSet row) throws SQLException {
        return new SelectedSignal(
                row.getObject("signal", UUID.class),
                row.getString("status"),
                row.getInt("attempt"),
                row.getLong("arrival"));
    }
}
