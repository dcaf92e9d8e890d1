package io.incumbent.webhook.intake.json;

import java.math.BigInteger;

/**
 * Converts a JSON number to a canonical string, so that equal values have the same representation and no digit is lost.
 * Large exponents are never expanded, because {@code 1e999999999} would take up a gigabyte.
 */
final class CanonicalNumber {

    /** Numbers with up to this many digits are written without an exponent, because they may be used as keys. */
    private static final int MAX_PLAIN_DIGITS = 40;

    /** A longer exponent is far too large to expand, and might overflow the {@code int} arithmetic. */
    private static final int MAX_EXPONENT_BITS = 16;

    private CanonicalNumber() {}

    /** Returns the canonical form of a syntactically valid JSON number. */
    static String canonical(String text) {
        int exponentIndex = Math.max(text.indexOf('e'), text.indexOf('E'));
        if (exponentIndex < 0 && text.indexOf('.') < 0 && text.length() <= MAX_PLAIN_DIGITS) {
            return text.equals("-0") ? "0" : text;
        }
        // Remove the leading and trailing zeros by hand. BigDecimal.stripTrailingZeros takes quadratic time, and some
        // bodies are parsed before authentication.
        var sign = text.charAt(0) == '-' ? "-" : "";
        var mantissa = text.substring(sign.length(), exponentIndex < 0 ? text.length() : exponentIndex);
        int point = mantissa.indexOf('.');
        int integerLength = point < 0 ? mantissa.length() : point;
        var digits = mantissa.replace(".", "");
        int start = 0;
        int end = digits.length();
        while (start < end && digits.charAt(start) == '0') {
            start++;
        }
        if (start == end) {
            return "0";
        }
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        var exponent = exponentIndex < 0 ? BigInteger.ZERO : new BigInteger(text.substring(exponentIndex + 1));
        long lastDigitPower = (long) integerLength - end;
        return sign + format(digits.substring(start, end), exponent.add(BigInteger.valueOf(lastDigitPower)));
    }

    /** Formats {@code digits} times ten to the power of {@code exponent}, as in 1200, 0.012 or 12E99. */
    private static String format(String digits, BigInteger exponent) {
        if (exponent.bitLength() > MAX_EXPONENT_BITS) {
            return digits + "E" + exponent;
        }
        int shift = exponent.intValueExact();
        if (shift >= 0 && digits.length() + shift <= MAX_PLAIN_DIGITS) {
            return digits + "0".repeat(shift);
        }
        int decimals = -shift;
        if (decimals > 0 && Math.max(digits.length(), decimals) <= MAX_PLAIN_DIGITS) {
            var padded = "0".repeat(Math.max(0, decimals + 1 - digits.length())) + digits;
            int point = padded.length() - decimals;
            return padded.substring(0, point) + "." + padded.substring(point);
        }
        return digits + "E" + exponent;
    }
}
