package io.incumbent.webhook.search;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.UUID;

/**
 * The state in which a signal was found. The attempt number reveals a delivery that has led to the same status.
 *
 * @param status the stored status, which may have been introduced by a newer version
 * @param arrival the position of the signal in the order of arrival
 */
public record SignalState(UUID signal, String status, int attempt, long arrival) {

    public static SignalState fromRow(ResultSet row) throws SQLException {
        return new SignalState(
                row.getObject("signal", UUID.class),
                row.getString("status"),
                row.getInt("attempt"),
                row.getLong("arrival"));
    }
}
