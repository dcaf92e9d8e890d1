package io.incumbent.platform.os;

/**
 * A pipe that makes the kernel kill a process group when this process exits.
 *
 * <p>The process group is made the owner ({@code F_SETOWN}) of a pipe that only this process has open. When either end
 * of the pipe is closed, the kernel notifies the owner with an OS signal, which is set to SIGKILL.
 */
public final class KillPipe {

    private static final int F_SETFL = 4;
    private static final int F_SETOWN = 8;
    private static final int F_SETSIG = 10;
    private static final int F_SETPIPE_SZ = 1031;
    private static final int O_ASYNC = 0x2000;

    private final Pipe pipe;

    private KillPipe(Pipe pipe) {
        this.pipe = pipe;
    }

    /**
     * Opens a pipe that has no effect until it is armed.
     *
     * @throws SystemCallException if the pipe cannot be set up
     */
    public static KillPipe open() {
        var pipe = Pipe.open();
        var killPipe = new KillPipe(pipe);
        // Pipe buffers count against a per-user quota, so request the smallest one. The pipe works with any size.
        var _ = Libc.FCNTL.call(pipe.readEnd(), F_SETPIPE_SZ, 1);
        killPipe.configure("set the signal of a pipe", F_SETSIG, Kernel.SIGKILL);
        killPipe.configure("enable signals on a pipe", F_SETFL, O_ASYNC);
        return killPipe;
    }

    /**
     * Selects the process group, which the kernel signals with the credentials of the calling thread.
     *
     * @throws SystemCallException if that fails, for example because the group is gone. The pipe is then closed.
     */
    public void arm(int group) {
        configure("set the owner of a pipe", F_SETOWN, -group);
    }

    private void configure(String purpose, int command, int value) {
        try {
            Libc.FCNTL.require(purpose, pipe.readEnd(), command, value);
            Libc.FCNTL.require(purpose, pipe.writeEnd(), command, value); // Either end may be closed first.
        } catch (SystemCallException e) {
            close();
            throw e;
        }
    }

    /** Disarms the pipe and closes it. */
    public void close() {
        // These calls cannot fail on the open descriptors of a pipe.
        var _ = Libc.FCNTL.call(pipe.readEnd(), F_SETFL, 0);
        var _ = Libc.FCNTL.call(pipe.writeEnd(), F_SETFL, 0);
        pipe.close();
    }
}
