package io.incumbent.run.crontab;

/** Thrown for an invalid line. The message has neither the file nor the line number, which the parser adds. */
final class LineException extends Exception {

    LineException(String message) {
        super(message);
    }
}
