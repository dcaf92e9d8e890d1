package io.incumbent.platform.config;

import io.quarkus.runtime.configuration.MemorySize;
import jakarta.annotation.Priority;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.spi.Converter;
import org.jspecify.annotations.Nullable;

/**
 * Reads a size such as {@code 1M}, {@code 1MB} or {@code 1.5 MiB}. All units are powers of 1024, as in PostgreSQL.
 * Registered in {@code META-INF/services}.
 */
@Priority(300) // Replaces the converter of Quarkus (200), which accepts only single-letter units.
public final class SizeConverter implements Converter<MemorySize> {

    private static final String UNITS = "KMGTPE";
    private static final Pattern SIZE =
            Pattern.compile("(?<bytes>\\d+)\\h*B?|(?<number>\\d+(?:\\.\\d+)?)\\h*(?<unit>[" + UNITS + "])I?B?");

    @Override
    public @Nullable MemorySize convert(String value) {
        if (value.isBlank()) {
            return null;
        }
        var size = SIZE.matcher(value.strip().toUpperCase(Locale.ROOT));
        if (size.matches()) {
            var bytes = toBytes(size);
            if (bytes.bitLength() < Long.SIZE) {
                return new MemorySize(bytes);
            }
        }
        throw new IllegalArgumentException("Invalid size. Specify a number and a unit, such as 512KB or 10MB");
    }

    private static BigInteger toBytes(MatchResult size) {
        if (size.group("bytes") != null) {
            return new BigInteger(size.group("bytes"));
        }
        var unit = BigDecimal.valueOf(1024).pow(UNITS.indexOf(size.group("unit")) + 1);
        return new BigDecimal(size.group("number")).multiply(unit).toBigInteger();
    }
}
