package io.incumbent.api.intake;

import io.netty.channel.Channel;
import io.netty.channel.SingleThreadEventLoop;
import java.util.concurrent.Executor;

/**
 * Runs tasks once the event loop has read from the channel again.
 *
 * <p>An event loop alternates between reading from its connections and running tasks. It skips the reads if it is about
 * to wait and another thread adds a task just then, but never if a task is left from the previous turn.
 */
record AfterNextRead(Channel channel) implements Executor {

    @Override
    public void execute(Runnable task) {
        var loop = (SingleThreadEventLoop) channel.eventLoop();
        loop.executeAfterEventLoopIteration(() -> loop.execute(task));
    }
}
