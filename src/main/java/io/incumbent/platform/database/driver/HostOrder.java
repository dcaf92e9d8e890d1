package io.incumbent.platform.database.driver;

import io.incumbent.platform.logging.Causes;
import java.net.NoRouteToHostException;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.postgresql.hostchooser.CandidateHost;
import org.postgresql.hostchooser.HostRequirement;
import org.postgresql.util.HostSpec;

/**
 * Orders PostgreSQL hosts by the outcome of their last login. Without this class, one failed login to the primary would
 * make the driver start over with the first host in the URL. If that host did not respond, a caller with a short
 * timeout would never reach the primary.
 *
 * <p>The order is:
 *
 * <ol>
 *   <li>Hosts that have worked before and whose last login was rejected. An error such as "too many connections" shows
 *       that the host is up, and does not mean that it was demoted, so it is tried again first.
 *   <li>The other hosts that respond, in the driver's order.
 *   <li>Hosts that did not respond. The one that timed out most recently is last.
 * </ol>
 *
 * <p>Hosts are not tried concurrently, because a former primary that still accepts writes could respond first.
 */
final class HostOrder {

    private static final long PROBABLE_PRIMARY = -1;
    private static final long DRIVER_ORDER = 0;

    private final Set<HostSpec> everConnected = new HashSet<>();

    /** The rank of each host whose last login failed. Lower ranks come first. */
    private final Map<HostSpec, Long> ranksAfterFailure = new HashMap<>();

    /** The rank of the host that timed out most recently. Each timeout gets a higher rank than all earlier ones. */
    private long lastRank = DRIVER_ORDER;

    synchronized List<CandidateHost> sort(Iterable<CandidateHost> candidates) {
        var sorted = new ArrayList<CandidateHost>();
        candidates.forEach(sorted::add);
        // With targetServerType=preferPrimary, the candidates that accept any server must remain last.
        sorted.sort(Comparator.comparing((CandidateHost host) -> host.targetServerType == HostRequirement.any)
                .thenComparingLong(host -> ranksAfterFailure.getOrDefault(host.hostSpec, DRIVER_ORDER)));
        return sorted;
    }

    synchronized void onSuccess(HostSpec host) {
        everConnected.add(host);
        ranksAfterFailure.remove(host);
    }

    synchronized void onFailure(HostSpec host, SQLException error) {
        boolean abandoned = Thread.currentThread().isInterrupted();
        boolean lastLoginSucceeded = everConnected.contains(host) && !ranksAfterFailure.containsKey(host);
        if (abandoned && lastLoginSucceeded) {
            return; // A caller that gives up is no reason to leave a working host.
        }
        if (abandoned || Causes.anyMatch(error, HostOrder::isUnresponsive)) {
            lastRank++;
            ranksAfterFailure.put(host, lastRank);
        } else {
            ranksAfterFailure.put(host, everConnected.contains(host) ? PROBABLE_PRIMARY : DRIVER_ORDER);
        }
    }

    /** The driver reports its login timeout only in the message. */
    private static boolean isUnresponsive(Throwable cause) {
        return cause instanceof NoRouteToHostException || Causes.message(cause).contains("timed out");
    }
}
