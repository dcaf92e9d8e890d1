package io.incumbent.webhook.intake.json;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.platform.auth.Sha256;
import io.incumbent.webhook.intake.json.JsonDocument.Portability;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that every body is either parsed or rejected with the position of the error. */
class StrictJsonReaderTest {

    private final StrictJsonReader reader = new StrictJsonReader();

    @ParameterizedTest
    @ValueSource(strings = {"null", "true", "-0.5e+3", "\"\"", "[]", "{}", " [1, {\"a\": [\"\\ud83d\\ude00\"]}]\r\n\t"})
    void acceptsAnyJsonValue(String body) {
        assertThat(read(body)).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{\"a\": 1,}           | line 1, column 9",
                "{\"a\" 1}             | line 1, column 6",
                "{'a': 1}              | line 1, column 2",
                "{\"a\": 01}           | line 1, column 8",
                "{\"a\": +1}           | line 1, column",
                "[1, NaN]              | line 1, column",
                "[1, /* none */ 2]     | line 1, column",
                "{\"a\": 1} {}         | line 1, column 10: found a second value",
                "1 2                   | line 1, column 3: found a second value",
                "[1, 2                 | line 1, column",
                "\"abc                 | line 1, column",
                "tru                   | line 1, column",
                "{\"a\": [1, 2}        | line 1, column",
                "{\"a\": \"\\x\"}      | line 1, column",
            })
    void rejectsInvalidJsonWithLineAndColumn(String body, String position) {
        assertThat(errorDetail(body)).contains(position).doesNotContain("Source", "REDACTED", "Exception");
    }

    @Test
    void reportsErrorPositionInMultilineBody() {
        assertThat(errorDetail("{\n  \"a\": 1,\n  \"b\": oops\n}")).contains("line 3, column 8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ", "\n\t\r "})
    void rejectsEmptyBody(String body) {
        assertThat(errorDetail(body)).containsAnyOf("The body is empty", "The body contains only whitespace");
    }

    @Test
    void usesLastOfRepeatedFields() {
        var body = "{\"a\": 1, \"b\": 2, \"a\": 3, \"\\u0061\": 4, \"c\": 5}";

        assertThat(JsonPointer.of("key", "/a").find(read(body))).contains(new JsonValue.JsonNumber("4"));
        assertThat(portability(body)).isEqualTo(Portability.AMBIGUOUS);
        assertThat(portability("[{\"a\": 1}, {\"a\": {\"a\": 2}}]")).isEqualTo(Portability.PORTABLE);
    }

    @Test
    void readsOuterFieldsOfDeeplyNestedBody() {
        int maxDepth = StrictJsonReader.MAX_DEPTH;
        var deep = "{\"a\":".repeat(100_000) + "\"}]\\\"\\\\\"" + "}".repeat(100_000);

        assertThat(portability("[".repeat(maxDepth) + "]".repeat(maxDepth))).isEqualTo(Portability.PORTABLE);
        assertThat(portability("[".repeat(maxDepth + 1) + "]".repeat(maxDepth + 1)))
                .isEqualTo(Portability.UNSUPPORTED);
        assertThat(JsonPointer.of("key", "/id").find(read("{\"deep\": " + deep + ", \"id\": \"x\"}")))
                .contains(new JsonValue.JsonString("x"));
        assertThat(errorDetail("[".repeat(1_000_000))).contains("line 1, column");
        assertThat(errorDetail("[" + deep + ", oops]")).contains("line 1, column");
    }

    @Test
    void keepsVeryLongNumberAsWritten() {
        var longExponent = "1e" + "9".repeat(500_000);

        assertThat(portability("1".repeat(1000))).isEqualTo(Portability.PORTABLE);
        assertThat(portability("1".repeat(1001))).isEqualTo(Portability.UNSUPPORTED);
        assertThat(read(longExponent)).isEqualTo(new JsonValue.JsonNumber(longExponent));
    }

    @ParameterizedTest
    @ValueSource(strings = {"1e999999999", "-1E-999999999", "1e99999999999999999999999", "[0e999999999999]"})
    void doesNotExpandHugeExponent(String body) {
        var canonicalForm = new StringBuilder();
        read(body).writeTo(canonicalForm::append);

        assertThat(canonicalForm).hasSizeLessThan(40);
    }

    @Test
    void rejectsUnescapedNul() {
        assertThat(errorDetail("{\"a\": \"x\0y\"}")).contains("line 1");
        assertThat(errorDetail("[1,\0 2]")).contains("line 1");
        assertThat(errorDetail("{}\0")).contains("line 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"\"x\\u0000y\"", "{\"\\u0000\": 1}", "\"\\ud83d\"", "[\"\\ude00\\ud83d\"]", "{\"\\ud83dx\": 1}"})
    void acceptsEscapedNulAndUnpairedSurrogate(String body) {
        assertThat(portability(body)).isEqualTo(Portability.AMBIGUOUS);
    }

    @Test
    void ignoresByteOrderMark() {
        assertThat(read("\uFEFF[1]")).isEqualTo(read("[1]"));
        assertThat(portability("\uFEFF[1]")).isEqualTo(Portability.UNSUPPORTED);
        assertThat(errorDetail("\uFEFF")).contains("only whitespace");
    }

    @ParameterizedTest
    @CsvSource({
        "22ff22, 2", // byte that never occurs in UTF-8
        "22c0af22, 2", // overlong encoding of a slash
        "22eda08022, 2", // unpaired surrogate
        "22f888808080, 2", // five-byte sequence
        "2261c3, 3", // input ends within a sequence
        "5b22e282225d, 3", // missing continuation byte
    })
    void rejectsInvalidUtf8WithBytePosition(String hex, int byteOffset) {
        assertThat(errorDetail(HexFormat.of().parseHex(hex))).contains("invalid UTF-8 at byte " + byteOffset);
    }

    @Test
    void doesNotDetectOtherEncodings() {
        assertThat(errorDetail("{\"a\": 1}".getBytes(UTF_16BE))).contains("line 1, column");
        assertThat(errorDetail(new byte[] {(byte) 0xFE, (byte) 0xFF, 0, '1'})).contains("byte 1");
    }

    private String errorDetail(String body) {
        return errorDetail(body.getBytes(UTF_8));
    }

    private String errorDetail(byte[] body) {
        try {
            throw new AssertionError("expected a syntax error, but parsed: "
                    + reader.readDocument(body).value());
        } catch (JsonSyntaxException e) {
            assertThat(e.detail()).hasSizeLessThan(400).matches("\\P{Cntrl}+");
            return e.detail();
        }
    }

    private JsonValue read(String body) {
        return readDocument(body).value();
    }

    private Portability portability(String body) {
        return readDocument(body).portability();
    }

    private JsonDocument readDocument(String body) {
        try {
            return reader.readDocument(body.getBytes(UTF_8));
        } catch (JsonSyntaxException e) {
            throw new AssertionError(e.detail(), e);
        }
    }

    /** The limit protects the heap, because parsed names and values take far more memory than their JSON text. */
    @Test
    void dropsDeepestLevelsOfBodyWithTooManyValues() throws JsonSyntaxException {
        var limitedReader = new StrictJsonReader(() -> 8);

        assertThat(limitedReader.readDocument("[1,2,3,4,5,6]".getBytes(UTF_8)).value())
                .isEqualTo(read("[1,2,3,4,5,6]"));
        assertThat(limitedReader.readDocument("{\"a\": [1,2,3,4,5,6], \"id\": 7}".getBytes(UTF_8)))
                .isEqualTo(new JsonDocument(read("{\"a\": [], \"id\": 7}"), Portability.UNSUPPORTED));
        assertThat(limitedReader
                        .readDocument("[1,2,3,4,5,6,7,8,9]".getBytes(UTF_8))
                        .value())
                .isEqualTo(read("[]"));
    }

    /** Digests are stored, so they must not depend on where the canonical form is split into chunks. */
    @ParameterizedTest
    @ValueSource(strings = {"", "x", "\\n"})
    void hashesLongValueLikeItsWholeCanonicalForm(String prefix) {
        var body = "[" + "1,".repeat(10_000) + "\"" + prefix + "😀".repeat(20_000) + "\"]";

        assertThat(read(body).digest()).isEqualTo(Sha256.of(body.getBytes(UTF_8)));
    }
}
