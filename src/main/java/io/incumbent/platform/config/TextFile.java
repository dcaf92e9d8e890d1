package io.incumbent.platform.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Properties;

/**
 * Reads a text file that a user provides, in any encoding that common editors and shells produce: UTF-8, UTF-16 or
 * UTF-32, each with or without a byte order mark (BOM), or Latin-1.
 */
public final class TextFile {

    public static final String BYTE_ORDER_MARK = "\uFEFF";

    private TextFile() {}

    /** Returns the text of a file without its BOM. Line breaks are unchanged. Decoding never fails. */
    public static String read(Path file) throws IOException {
        var bytes = Files.readAllBytes(file);
        var charset = detectCharset(bytes);
        return withoutByteOrderMark(charset.equals(UTF_8) ? decodeUtf8OrLatin1(bytes) : new String(bytes, charset));
    }

    /** @throws IllegalArgumentException if the text contains a malformed Unicode escape */
    public static Properties parseProperties(String text) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return properties;
    }

    /** Describes why a file could not be read, such as "permission denied". */
    public static String describe(IOException error) {
        return switch (error) {
            case NoSuchFileException _ -> "no such file";
            case AccessDeniedException _ -> "permission denied";
            case FileSystemException e -> Objects.requireNonNullElse(e.getReason(), e.toString());
            default -> Objects.requireNonNullElse(error.getMessage(), error.toString());
        };
    }

    /** Removes leading and trailing whitespace, including non-breaking and zero-width spaces. */
    public static String strip(String text) {
        int start = 0;
        int end = text.length();
        while (start < end && isInvisible(text.charAt(start))) {
            start++;
        }
        while (end > start && isInvisible(text.charAt(end - 1))) {
            end--;
        }
        return text.substring(start, end);
    }

    public static boolean isInvisible(int character) {
        return Character.isWhitespace(character)
                || Character.isSpaceChar(character)
                || Character.getType(character) == Character.FORMAT;
    }

    public static String withoutByteOrderMark(String text) {
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    /** Detects the encoding from the BOM, or else from the zero bytes in the first character. */
    private static Charset detectCharset(byte[] bytes) {
        // Each pattern matches the first four bytes in hexadecimal: either a BOM or a character below U+0100.
        var start = HexFormat.of().formatHex(bytes, 0, Math.min(bytes.length, Integer.BYTES));
        if (start.matches("fffe0000|..000000")) {
            return UTF_32LE;
        }
        if (start.matches("0000feff|000000..")) {
            return UTF_32BE;
        }
        if (start.matches("(fffe|..00).*")) {
            return UTF_16LE;
        }
        return start.matches("(feff|00..).*") ? UTF_16BE : UTF_8;
    }

    /** Decodes each line separately, so that a Latin-1 comment does not garble a UTF-8 value on another line. */
    private static String decodeUtf8OrLatin1(byte[] bytes) {
        var text = new StringBuilder();
        // Latin-1 maps each byte to one character. The three characters removed here are the BOM of UTF-8.
        var latin1 = new String(bytes, ISO_8859_1).replaceFirst("^\\xEF\\xBB\\xBF", "");
        for (var line : latin1.splitWithDelimiters("[\r\n]", -1)) {
            try {
                text.append(UTF_8.newDecoder().decode(ByteBuffer.wrap(line.getBytes(ISO_8859_1))));
            } catch (CharacterCodingException _) {
                text.append(line);
            }
        }
        return text.toString();
    }
}
