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
 * Orders PostgreSQL hosts by the outcome of their last login. After one failed login to the primary, the driver starts
 * over with the first host in the URL. If that host does not respond, a caller with a short timeout never gets past it.
 *
 * <p>Hosts are not tried concurrently, because a former primary that still accepts writes could respond first.
 */
final class HostOrder {

    /** The rank of a host that has worked before and still responds. It is probably the primary. */
    private static final long FIRST = -1;

    private static final long UNRANKED = 0;

    private final Set<HostSpec> everConnected = new HashSet<>();

    /** The hosts whose last login failed. Lower ranks come first, and the latest timeout has the highest rank. */
    private final Map<HostSpec, Long> ranks = new HashMap<>();

    private long timeouts;

    synchronized List<CandidateHost> sort(Iterable<CandidateHost> candidates) {
        var sorted = new ArrayList<CandidateHost>();
        candidates.forEach(sorted::add);
        // With targetServerType=preferPrimary, the candidates that accept any server must remain last.
        sorted.sort(Comparator.comparing((CandidateHost host) -> host.targetServerType == HostRequirement.any)
                .thenComparingLong(host -> ranks.getOrDefault(host.hostSpec, UNRANKED)));
        return sorted;
    }

    synchronized void onSuccess(HostSpec host) {
        everConnected.add(host);
        ranks.remove(host);
    }

    synchronized void onFailure(HostSpec host, SQLException error) {
        boolean abandoned = Thread.currentThread().isInterrupted();
        if (abandoned && everConnected.contains(host) && !ranks.containsKey(host)) {
            return; // A caller that gives up is no reason to leave a working host.
        }
        if (abandoned || Causes.anyMatch(error, HostOrder::isUnresponsive)) {
            timeouts++;
            ranks.put(host, timeouts);
        } else {
            ranks.put(host, everConnected.contains(host) ? FIRST : UNRANKED);
        }
    }

    /** The driver reports its login timeout only in the message. */
    private static boolean isUnresponsive(Throwable cause) {
        return cause instanceof NoRouteToHostException || Causes.message(cause).contains("timed out");
    }
}
