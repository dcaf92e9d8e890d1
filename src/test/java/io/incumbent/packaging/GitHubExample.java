package io.incumbent.packaging;

/** The example from GitHub's documentation on validating webhook deliveries. */
final class GitHubExample {

    static final String SECRET = "It's a Secret to Everybody";
    static final String PAYLOAD = "Hello, World!";
    static final String SIGNATURE = "sha256=757107ea0eb2509fc211221cce984b8a37570b6d7586c22c46f4379c8b043e17";

    private GitHubExample() {}
}
