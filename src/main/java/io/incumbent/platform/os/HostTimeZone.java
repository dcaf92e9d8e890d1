package io.incumbent.platform.os;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TimeZone;
import java.util.regex.Pattern;

/**
 * Finds the time zone that cron uses, by interpreting {@code CRON_TZ}, {@code TZ} and {@code /etc/localtime} as the C
 * library does. {@link ZoneId#systemDefault} is unsuitable: for a value that it does not recognize, it returns a fixed
 * offset without daylight saving time, and it reverses the sign of a POSIX offset such as {@code GMT+3}.
 *
 * @param localtime the file that applies if neither variable is set
 * @param database the directory that contains a file for each time zone
 */
public record HostTimeZone(Map<String, String> environment, Path localtime, Path database) {

    private static final ZoneId UTC = ZoneId.of("UTC");

    /** Directories with a suffix, such as {@code zoneinfo.default}, exist on macOS. */
    private static final Pattern NAME_IN_PATH = Pattern.compile(".*/zoneinfo[^/]*/(?:posix/)?(.+)");

    /** A POSIX time zone without daylight saving time, such as {@code JST-9}. Positive offsets are west of UTC. */
    private static final Pattern FIXED_OFFSET =
            Pattern.compile("(?:[A-Za-z]{3,}|<[-+\\w]{3,}>)([-+]?)(\\d{1,2})(?::([0-5]\\d))?(?::([0-5]\\d))?");

    /** A time zone file ends with the POSIX form of its current rules. Morocco's has a numeric name, and is inexact. */
    private static final Pattern FOOTER = Pattern.compile("(?s)TZif.*\n([A-Za-z][^\n]*)\n");

    private static final long MAX_FILE_SIZE = 100_000;

    public static HostTimeZone ofThisProcess() {
        return new HostTimeZone(System.getenv(), Path.of("/etc/localtime"), Path.of("/usr/share/zoneinfo"));
    }

    /** Makes local times, such as those in the log, follow {@code TZ}. The JDK's default stays if that is unknown. */
    public static void applyTz() {
        var tz = System.getenv("TZ");
        if (tz != null) {
            ofThisProcess().ofValue(tz).map(TimeZone::getTimeZone).ifPresent(TimeZone::setDefault);
        }
    }

    /** @throws IllegalArgumentException if the time zone cannot be identified */
    public ZoneId resolve() {
        var variable = environment.getOrDefault("CRON_TZ", "").isEmpty() ? "TZ" : "CRON_TZ";
        var value = environment.get(variable);
        if (value == null) {
            return Files.exists(localtime) ? ofFile(localtime).orElseThrow(() -> unknown(localtime.toString())) : UTC;
        }
        return ofValue(value).orElseThrow(() -> unknown(variable + "=" + value));
    }

    private static IllegalArgumentException unknown(String source) {
        return new IllegalArgumentException(("cannot identify the time zone of %s. Begin the expression with a time"
                        + " zone name, as in 'CRON_TZ=Europe/Berlin 0 2 * * *'")
                .formatted(source));
    }

    /** Interprets a value of {@code TZ} or {@code CRON_TZ}. Returns empty if it identifies no time zone. */
    public Optional<ZoneId> ofValue(String text) {
        var value = text.startsWith(":") ? text.substring(1) : text;
        if (value.isEmpty()) {
            return Optional.of(UTC);
        }
        try {
            return ofName(value).or(() -> ofFixedOffset(value)).or(() -> ofFile(database.resolve(value)));
        } catch (InvalidPathException | DateTimeException _) {
            return Optional.empty();
        }
    }

    private static Optional<ZoneId> ofName(String name) {
        return Optional.of(name).filter(ZoneId.getAvailableZoneIds()::contains).map(ZoneId::of);
    }

    private static Optional<ZoneId> ofFixedOffset(String text) {
        var match = FIXED_OFFSET.matcher(text);
        if (!match.matches()) {
            return Optional.empty();
        }
        int sign = match.group(1).equals("-") ? 1 : -1;
        int hours = Integer.parseInt(match.group(2));
        int minutes = Integer.parseInt(Objects.requireNonNullElse(match.group(3), "0"));
        int seconds = Integer.parseInt(Objects.requireNonNullElse(match.group(4), "0"));
        var offset = ZoneOffset.ofHoursMinutesSeconds(sign * hours, sign * minutes, sign * seconds);
        return Optional.of(ZoneId.ofOffset("UTC", offset));
    }

    private Optional<ZoneId> ofFile(Path file) {
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_FILE_SIZE) {
                return Optional.empty();
            }
            var path = NAME_IN_PATH.matcher(file.toRealPath().toString());
            var footer = FOOTER.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
            return (path.matches() ? ofName(path.group(1)) : Optional.<ZoneId>empty())
                    .or(() -> ofCopy(file))
                    .or(() -> footer.matches() ? ofFixedOffset(footer.group(1)) : Optional.empty());
        } catch (IOException _) {
            return Optional.empty();
        }
    }

    private Optional<ZoneId> ofCopy(Path file) {
        return ZoneId.getAvailableZoneIds().stream()
                .sorted()
                .filter(name -> hasSameContent(file, database.resolve(name)))
                .findFirst()
                .map(ZoneId::of);
    }

    private static boolean hasSameContent(Path file, Path other) {
        try {
            return Files.size(file) == Files.size(other) && Files.mismatch(file, other) < 0;
        } catch (IOException _) {
            return false;
        }
    }
}
