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

    /** @throws SystemCallException if the pipe cannot be set up, for example because the process group is gone */
    public static KillPipe open(int group) {
        var pipe = Pipe.open();
        var killPipe = new KillPipe(pipe);
        // Pipe buffers count against a per-user quota, so request the smallest one. The pipe works with any size.
        var _ = Libc.FCNTL.call(pipe.readEnd(), F_SETPIPE_SZ, 1);
        try {
            for (int end : new int[] {pipe.readEnd(), pipe.writeEnd()}) { // Either end may be closed first.
                Libc.FCNTL.require("set the owner of a pipe", end, F_SETOWN, -group);
                Libc.FCNTL.require("set the signal of a pipe", end, F_SETSIG, Kernel.SIGKILL);
                Libc.FCNTL.require("enable signals on a pipe", end, F_SETFL, O_ASYNC);
            }
            return killPipe;
        } catch (SystemCallException e) {
            killPipe.close();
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
