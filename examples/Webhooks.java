import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;

/** Receives webhooks from Incumbent, ignores duplicates, and rejects stale terms. Usage: java Webhooks.java PORT */
public class Webhooks {

    // A real service should store this state in a database, in the same transaction as the work itself.
    static final Set<String> processed = new HashSet<>();
    static long highestTerm;

    static synchronized int receive(String delivery, long term, String body) {
        if (term < highestTerm) {
            return 412; // The request came from a former leader.
        }
        highestTerm = term;
        if (!processed.contains(delivery)) {
            System.out.println("received " + body + " (term " + term + ")");
            processed.add(delivery);
        }
        return 200;
    }

    static void handle(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
        long term = Long.parseLong(headers.getFirst("Incumbent-Term"));
        // A retry repeats both headers. A replay by an operator has a new number, so it is processed again.
        var delivery = headers.getFirst("Idempotency-Key") + "/" + headers.getFirst("Incumbent-Replay");
        exchange.sendResponseHeaders(receive(delivery, term, body), -1);
        exchange.close();
    }

    public static void main(String[] args) throws IOException {
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0]));
        var server = HttpServer.create(address, 0);
        server.createContext("/", Webhooks::handle);
        server.start();
    }
}
