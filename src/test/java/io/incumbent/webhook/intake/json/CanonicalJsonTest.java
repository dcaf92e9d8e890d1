package io.incumbent.webhook.intake.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.incumbent.Seeds;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Verifies that two JSON texts have the same canonical form if and only if they represent the same value. */
class CanonicalJsonTest {

    private final StrictJsonReader reader = new StrictJsonReader();

    @Test
    void canonicalFormIsIndependentOfFormatting() {
        Seeds.forEach(500, random -> {
            var value = randomValue(random, 3);

            assertThat(canonical(RandomJsonWriter.write(value, random)))
                    .isEqualTo(canonical(RandomJsonWriter.write(value, random)));
        });
    }

    @Test
    void differentValuesHaveDifferentForms() {
        Seeds.forEach(500, random -> {
            var first = randomValue(random, 2);
            var second = randomValue(random, 2);

            assertThat(canonical(RandomJsonWriter.write(first, random))
                            .equals(canonical(RandomJsonWriter.write(second, random))))
                    .isEqualTo(first.equals(second));
        });
    }

    /** Uses {@link BigDecimal} as the oracle, so exponents are limited to the range that it supports. */
    @Test
    void canonicalNumbersAreEqualOnlyForEqualValues() {
        Seeds.forEach(1_000, random -> {
            var first = randomNumber(random);
            var second = randomNumber(random);
            boolean sameValue = new BigDecimal(first).compareTo(new BigDecimal(second)) == 0;
            var canonical = CanonicalNumber.canonical(first);

            assertThat(canonical.equals(CanonicalNumber.canonical(second))).isEqualTo(sameValue);
            assertThat(new BigDecimal(canonical)).isEqualByComparingTo(first);
            assertThat(CanonicalNumber.canonical(canonical)).isEqualTo(canonical);
        });
    }

    @Test
    void preservesAllDigitsOfNumbers() {
        assertSameCanonicalForm("1", "1.0", "1e0", "10E-1", "0.1e1", "1000e-3");
        assertSameCanonicalForm("0", "-0", "0.000", "0e999999999999", "-0.0e-5");
        assertSameCanonicalForm("0.1", "0.10", "1e-1");
        assertSameCanonicalForm("1e400", "10e399", "0.1e401");
        assertSameCanonicalForm("1e41", "1" + "0".repeat(41));
        assertDistinctCanonicalForms("1e400", "1e401", "-1e400");
        assertDistinctCanonicalForms("9007199254740992", "9007199254740993", "9007199254740992.1");
        assertDistinctCanonicalForms("0.1", "0.1000000000000000000000000000000000000000000000001");
        assertDistinctCanonicalForms("1e999999999999", "1e999999999998", "1e-999999999999");
        assertDistinctCanonicalForms("1", "\"1\"", "[1]", "true");
    }

    /** The canonical form must never change, because its digests are stored in the database. */
    @Test
    void canonicalFormIsStable() {
        assertCanonical(
                "{\"b\":[1,2.50,true,null],\"a\":\"\\u0041\\/\\n\\u001f\\\"\\\\é\\u20ac\"}",
                "{\"a\":\"A/\\n\\u001f\\\"\\\\é€\",\"b\":[1,2.5,true,null]}");
        assertCanonical("{\"\\ufb33\":1,\"\\ud83d\\ude00\":2,\"\\r\":3}", "{\"\\r\":3,\"😀\":2,\"\ufb33\":1}");
        assertCanonical(" [ ] ", "[]");
        assertCanonical("{ }", "{}");
        assertCanonical("\"\\u0008\\u0009\\u000A\\u000c\\u000D\"", "\"\\b\\t\\n\\f\\r\"");
        assertCanonical("[123456789e40, -0.00001, 1e-41]", "[123456789E40,-0.00001,1E-41]");
    }

    private static Object randomValue(RandomGenerator random, int depth) {
        return switch (random.nextInt(depth == 0 ? 5 : 7)) {
            case 0 -> pick(random, true, false, RandomJsonWriter.NULL);
            case 1 -> new BigDecimal(random.nextLong()).stripTrailingZeros();
            case 2 -> new BigDecimal(random.nextInt(-3, 4)).stripTrailingZeros();
            case 3 -> randomText(random, "ab\"\\/\n\t\u0001é€", random.nextInt(5));
            case 4 -> pick(random, "😀", "\uFB33", "");
            case 5 ->
                Stream.generate(() -> randomValue(random, depth - 1))
                        .limit(random.nextInt(4))
                        .toList();
            default ->
                Stream.generate(() -> pick(random, "a", "b", "", "😀", "\uFB33", "\""))
                        .limit(random.nextInt(5))
                        .distinct()
                        .collect(Collectors.toMap(name -> name, _ -> randomValue(random, depth - 1)));
        };
    }

    private static String randomNumber(RandomGenerator random) {
        var digits = randomText(random, "0123456789", random.nextInt(1, 51));
        var integerPart = pick(random, "0", "1", "10", "100", digits.replaceFirst("^0+(?=.)", ""));
        var exponent = pick(random, "", "", "e0", "E+1", "e-1", "e-01", "e" + random.nextInt(-500, 501));
        return pick(random, "", "-") + integerPart + pick(random, "", "", ".0", ".10", "." + digits) + exponent;
    }

    @SafeVarargs
    private static <T> T pick(RandomGenerator random, T... choices) {
        return choices[random.nextInt(choices.length)];
    }

    private static String randomText(RandomGenerator random, String characters, int length) {
        return random.ints(length, 0, characters.length())
                .mapToObj(i -> characters.substring(i, i + 1))
                .collect(Collectors.joining());
    }

    private static void assertSameCanonicalForm(String... numbers) {
        assertThat(List.of(numbers))
                .extracting(CanonicalNumber::canonical)
                .containsOnly(CanonicalNumber.canonical(numbers[0]));
    }

    private void assertDistinctCanonicalForms(String... bodies) {
        assertThat(List.of(bodies)).extracting(this::canonical).doesNotHaveDuplicates();
    }

    private void assertCanonical(String body, String form) {
        assertThat(canonical(body)).isEqualTo(form);
    }

    private String canonical(String body) {
        try {
            var form = new StringBuilder();
            reader.readDocument(body.getBytes(UTF_8)).value().writeTo(form::append);
            return form.toString();
        } catch (JsonSyntaxException e) {
            throw new AssertionError(e.detail(), e);
        }
    }

    /** Serializes a value as JSON, choosing randomly among equivalent representations. */
    private static final class RandomJsonWriter {

        static final Object NULL = "null".chars().boxed().toList();

        static String write(Object value, RandomGenerator random) {
            var text = switch (value) {
                case Object candidate when candidate.equals(NULL) -> "null";
                case BigDecimal number -> number(number, random);
                case String string -> string(string, random);
                case List<?> list ->
                    list.stream()
                            .map(item -> write(item, random))
                            .collect(Collectors.joining(",", "[", whitespace(random) + "]"));
                case Map<?, ?> map -> object(map, random);
                default -> String.valueOf(value);
            };
            return whitespace(random) + text + whitespace(random);
        }

        private static String object(Map<?, ?> map, RandomGenerator random) {
            var entries = new ArrayList<>(map.entrySet());
            Collections.shuffle(entries, random);
            return entries.stream()
                    .map(entry -> whitespace(random) + string((String) entry.getKey(), random) + whitespace(random)
                            + ":" + write(entry.getValue(), random))
                    .collect(Collectors.joining(",", "{", "}"));
        }

        private static String number(BigDecimal value, RandomGenerator random) {
            return switch (random.nextInt(4)) {
                case 0 -> value.toPlainString();
                case 1 ->
                    value.unscaledValue()
                            + (random.nextBoolean() ? "e" : "E+").replace("+", value.scale() > 0 ? "" : "+")
                            + -value.scale();
                case 2 ->
                    value.setScale(Math.max(value.scale(), 0) + random.nextInt(5))
                            .toPlainString();
                default -> value.unscaledValue() + ".00e" + -value.scale();
            };
        }

        private static String string(String value, RandomGenerator random) {
            var out = new StringBuilder("\"");
            for (int i = 0; i < value.length(); i++) {
                char c = value.charAt(i);
                if (c < ' ' || c == '"' || c == '\\' || random.nextBoolean()) {
                    var hex = "%04x".formatted((int) c);
                    out.append("\\u").append(random.nextBoolean() ? hex : hex.toUpperCase(java.util.Locale.ROOT));
                } else if (Character.isSurrogate(c)) {
                    out.append("\\u%04x".formatted((int) c));
                } else {
                    out.append(c);
                }
            }
            return out.append('"').toString();
        }

        private static String whitespace(RandomGenerator random) {
            return " \n\t\r ".substring(random.nextInt(5)).substring(0, random.nextInt(2));
        }
    }
}
