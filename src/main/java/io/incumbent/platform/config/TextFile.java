package io.incumbent.platform.config;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;

/** Reads the text files that a user provides, such as settings, tokens, passwords and certificates. */
public final class TextFile {

    public static final String BYTE_ORDER_MARK = "\uFEFF";

    /** Thrown for a file that is not UTF-8 text. The message names the file. */
    public static final class EncodingException extends FileSystemException {
        private EncodingException(Path file) {
            super(file.toString(), null, "not UTF-8 text; save the file as UTF-8");
        }
    }

    private TextFile() {}

    /** Returns the text of a UTF-8 file without its byte order mark. Line breaks are unchanged. */
    public static String read(Path file) throws IOException {
        String text;
        try {
            text = Files.readString(file);
        } catch (CharacterCodingException _) {
            throw new EncodingException(file);
        }
        if (text.contains("\0")) { // UTF-16 without a byte order mark can be valid UTF-8.
            throw new EncodingException(file);
        }
        return withoutByteOrderMark(text);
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

    public static String withoutByteOrderMark(String text) {
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }
}
