package io.incumbent.run.supervisor;

import io.incumbent.platform.os.Descriptors;
import io.incumbent.platform.os.Pipe;
import io.incumbent.platform.os.SystemCallException;
import io.incumbent.run.protocol.Supervision;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.util.ArrayList;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The pipes between Incumbent and one supervisor. The control pipe carries messages to the supervisor, and the result
 * pipe returns the exit code of a job's first process, and a second byte if its remaining processes were stopped. If
 * the deadline has prevented the start, it returns {@link #NOT_STARTED} instead.
 *
 * <p>Java passes only the three standard streams to a child process, and those belong to the program. The supervisor
 * therefore opens the pipes through {@code /proc}.
 */
final class SupervisorPipes {

    /** No job's exit code is reported as this value. */
    private static final int NOT_STARTED = Supervision.EXIT_DEADLINE_EXPIRED;

    private final Pipe control;
    private final Pipe result;
    private final FileOutputStream messages;
    private OptionalInt jobExitCode = OptionalInt.empty();
    private boolean leftoversKilled;
    private boolean notStarted;
    private boolean closed;

    /** The supervisor's ends of the pipes. */
    record Connection(InputStream messages, RandomAccessFile result) {

        void reportJobExit(int exitCode) {
            report(exitCode);
        }

        /** Must follow {@link #reportJobExit}. */
        void reportLeftoversKilled() {
            report(1);
        }

        void reportNotStarted() {
            report(NOT_STARTED);
        }

        /** Never blocks, because at most two bytes are written to the pipe. */
        private void report(int value) {
            try {
                result.write(value);
            } catch (IOException _) {
                // Incumbent falls back to the exit code of the supervisor.
            }
        }
    }

    SupervisorPipes() throws IOException {
        var opened = new ArrayList<Pipe>();
        try {
            control = Pipe.open();
            opened.add(control);
            result = Pipe.open();
            opened.add(result);
            messages = new FileOutputStream("/proc/self/fd/" + control.writeEnd(), true);
        } catch (IOException | SystemCallException e) {
            opened.forEach(Pipe::close);
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns the address that the supervisor passes to {@link #connect}. */
    String address() {
        return ProcessHandle.current().pid() + ":" + control.readEnd() + ":" + result.writeEnd();
    }

    /** Opens the pipes in the supervisor. Returns empty if Incumbent has exited. */
    static Optional<Connection> connect(String address) throws IOException {
        var fields = address.split(":", -1);
        long incumbent = Long.parseLong(fields[0]);
        var controlPath = "/proc/" + incumbent + "/fd/" + fields[1];
        var resultPath = "/proc/" + incumbent + "/fd/" + fields[2];
        // If Incumbent exits, another process may reuse its PID, so check both before and after opening the pipes.
        if (!isParent(incumbent)) {
            return Optional.empty();
        }
        try {
            // The result pipe is also opened for reading, so that a write cannot raise SIGPIPE.
            var connection = new Connection(new FileInputStream(controlPath), new RandomAccessFile(resultPath, "rw"));
            return isParent(incumbent) ? Optional.of(connection) : Optional.empty();
        } catch (IOException e) {
            // An exiting process is still the parent after it has lost its executable and its descriptors. The error
            // is therefore real only if Incumbent still has its executable.
            if (Descriptors.exists("/proc/" + incumbent + "/exe")) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private static boolean isParent(long pid) {
        return ProcessHandle.current()
                .parent()
                .filter(parent -> parent.pid() == pid)
                .isPresent();
    }

    void send(byte[] message) throws IOException {
        synchronized (messages) {
            messages.write(message);
        }
    }

    /** Returns the exit code that the supervisor has reported, if any. The supervisor must have exited. */
    synchronized OptionalInt jobExitCode() {
        close(); // Closing reads the result pipe into the fields.
        return jobExitCode;
    }

    /** Returns whether the supervisor has stopped a job's remaining processes. The supervisor must have exited. */
    synchronized boolean leftoversKilled() {
        close();
        return leftoversKilled;
    }

    /** Returns whether the deadline has prevented the start. The supervisor must have exited. */
    synchronized boolean notStarted() {
        close();
        return notStarted;
    }

    /** Reads the result and closes the pipes. The supervisor must have exited. */
    synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        control.close(); // This makes a blocked send fail and release the lock on messages.
        synchronized (messages) {
            try (messages;
                    var in = new FileInputStream("/proc/self/fd/" + result.readEnd())) {
                if (in.available() > 0) {
                    int value = in.read();
                    notStarted = value == NOT_STARTED;
                    jobExitCode = notStarted ? OptionalInt.empty() : OptionalInt.of(value);
                    leftoversKilled = in.available() > 0;
                }
            } catch (IOException _) {
                // The caller falls back to the exit code of the supervisor.
            } finally {
                result.close();
            }
        }
    }
}
