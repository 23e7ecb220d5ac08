package io.waystation.benchmark.load;

import java.util.List;
import java.util.function.Consumer;

/** Sends messages for one thread. Its blocking methods throw unless the messages were stored. */
public interface Sender {
    void send(byte[] body) throws Exception;

    /**
     * Sends without waiting. The callback learns, on any thread, whether the message was stored.
     */
    default void sendAsync(byte[] body, Consumer<Boolean> callback) throws Exception {
        throw new UnsupportedOperationException("This driver waits for each send");
    }

    /** Sends one batch or transaction. */
    default void sendBatch(List<byte[]> bodies) throws Exception {
        throw new UnsupportedOperationException("This driver sends no batches");
    }
}
