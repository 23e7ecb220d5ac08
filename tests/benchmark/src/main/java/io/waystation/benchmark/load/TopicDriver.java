package io.waystation.benchmark.load;

import java.util.function.Consumer;

/** A driver whose consumer groups can read a topic from its start. */
public interface TopicDriver extends Driver {
    Sender sender(String topic);

    /** Starts a consumer in a new group, and returns the action that stops it. */
    Runnable subscribe(String topic, Consumer<byte[]> listener) throws Exception;

    /** Like {@link #subscribe}, with POP and an acknowledgement of each message. */
    default Runnable pop(String topic, Consumer<byte[]> listener) throws Exception {
        throw new UnsupportedOperationException("This client has no POP consumer");
    }

    @Override
    default void probe() throws Exception {
        sender(SEND_TOPIC).send(Bodies.ONE_KIB.next());
    }

    @Override
    default Workload workload(Mode mode) throws Exception {
        SendLoad sends = new SendLoad(() -> sender(SEND_TOPIC));
        return switch (mode) {
            case CONSUME, POP -> new BacklogLoad(this, mode == Mode.POP);
            case LATENCY -> new LatencyLoad(this);
            default -> length -> sends.run(mode, length);
        };
    }
}
