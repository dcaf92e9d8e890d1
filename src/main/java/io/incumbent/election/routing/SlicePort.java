package io.incumbent.election.routing;

import io.incumbent.platform.logging.LogText;
import io.quarkus.runtime.configuration.ConfigurationException;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * A port of an EndpointSlice. Kubernetes matches it to a port of the Service by name and protocol.
 *
 * @param name the name of the Service's port, which is empty if that port has none
 * @param number the pod's port
 */
record SlicePort(String name, int number, String protocol) {

    static final String TCP = "TCP";
    static final int MAX_NUMBER = 65_535;

    /** The syntax of the name of a Service or of its ports. */
    static final String DNS_LABEL = "[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?";

    /** Matches {@code 8081}, {@code http=8081} and {@code dns=53/UDP}. */
    private static final Pattern SYNTAX =
            Pattern.compile("(?:(?<name>" + DNS_LABEL + ")?=)?(?<port>[1-9][0-9]{0,4})(?:/(?<protocol>TCP|UDP|SCTP))?");

    /** Returns the ports of Incumbent's own Service. */
    static List<SlicePort> http(int number) {
        return List.of(new SlicePort("http", number, TCP));
    }

    static List<SlicePort> parseAll(String key, List<String> entries) {
        var ports = entries.stream().map(entry -> parse(key, entry.strip())).toList();
        long uniqueNames = ports.stream()
                .map(SlicePort::name)
                .filter(name -> !name.isEmpty())
                .distinct()
                .count();
        if (ports.size() > 1 && uniqueNames < ports.size()) { // A single port needs no name.
            throw new ConfigurationException(key + " is " + LogText.quoted(String.join(",", entries))
                    + ": each port needs a unique name, for example http=8081,dns=53/UDP");
        }
        return ports;
    }

    private static SlicePort parse(String key, String entry) {
        var match = SYNTAX.matcher(entry);
        if (!match.matches() || Integer.parseInt(match.group("port")) > MAX_NUMBER) {
            throw new ConfigurationException(key + " contains " + LogText.quoted(entry)
                    + ": each entry must be NAME=PORT or NAME=PORT/PROTOCOL, with a lowercase name, a port from 1 to "
                    + MAX_NUMBER + ", and TCP, UDP or SCTP, for example http=8081,dns=53/UDP");
        }
        return new SlicePort(
                Objects.requireNonNullElse(match.group("name"), ""),
                Integer.parseInt(match.group("port")),
                Objects.requireNonNullElse(match.group("protocol"), TCP));
    }
}
