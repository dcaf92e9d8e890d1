package io.incumbent.proxy;

import io.netty.channel.DefaultMaxMessagesRecvByteBufAllocator;
import java.util.function.BooleanSupplier;

/** Limits how much Netty reads from one connection before it turns to the next. */
final class ReadSize extends DefaultMaxMessagesRecvByteBufAllocator {

    private static final int SMALL = 2 * 1024;
    private static final int LARGE = 16 * 1024;

    private final BooleanSupplier postponed;

    /** @param postponed whether to read nothing until the next iteration of the event loop */
    ReadSize(BooleanSupplier postponed) {
        super(1);
        this.postponed = postponed;
    }

    @Override
    public ExtendedHandle newHandle() {
        return new MaxMessageHandle() {
            @Override
            public int guess() {
                if (postponed.getAsBoolean()) {
                    return 0;
                }
                return lastBytesRead() < SMALL ? SMALL : LARGE;
            }
        };
    }
}
