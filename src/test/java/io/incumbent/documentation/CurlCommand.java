package io.incumbent.documentation;

import static io.incumbent.api.http.Requests.at;
import static io.restassured.RestAssured.given;

import io.restassured.http.ContentType;
import io.restassured.response.Response;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;

/**
 * A parsed curl command from the documentation. Tests can send the equivalent request without running curl.
 *
 * @param url a local URL without a scheme, such as {@code localhost:8080/leader}
 * @param method the HTTP method, or empty if the command uses curl's default
 * @param headers the request headers by name
 */
public record CurlCommand(String url, Optional<String> method, Map<String, String> headers, Optional<String> body) {

    /** Returns the curl commands in a code block, or an empty list if it is not a shell block. */
    public static List<CurlCommand> findAllIn(Document.Block block) {
        return !block.language().equals("sh")
                ? List.of()
                : ShellCommands.find("curl", block.text()).stream()
                        .map(words -> parse(words.subList(1, words.size()).iterator()))
                        .toList();
    }

    private static CurlCommand parse(Iterator<String> words) {
        var urls = new ArrayList<String>();
        var headers = new HashMap<String, String>();
        Optional<String> method = Optional.empty();
        Optional<String> body = Optional.empty();
        while (words.hasNext()) {
            var word = words.next();
            switch (word) {
                case "-s" -> {} // This option affects only curl's output.
                case "-X" -> method = Optional.of(words.next());
                case "-d" -> body = Optional.of(words.next());
                case "-H" -> {
                    var header = words.next().split(": ", 2);
                    headers.put(header[0], header[1]);
                }
                default -> urls.add(word);
            }
        }
        if (urls.size() != 1 || !urls.getFirst().startsWith("localhost:")) {
            throw new IllegalArgumentException("expected exactly one localhost URL, but found: " + urls);
        }
        return new CurlCommand(urls.getFirst(), method, Map.copyOf(headers), body);
    }

    /**
     * Sends the request that curl would send.
     *
     * @param address maps a port in the documentation to the address of the test server
     */
    public Response send(IntFunction<URI> address) {
        var slash = url.indexOf('/');
        int port = Integer.parseInt(url.substring("localhost:".length(), slash));
        var request = given(at(address.apply(port))).contentType(ContentType.URLENC);
        headers.forEach(request::header);
        body.ifPresent(request::body);
        return request.request(method.orElse(body.isPresent() ? "POST" : "GET"), url.substring(slash));
    }
}
