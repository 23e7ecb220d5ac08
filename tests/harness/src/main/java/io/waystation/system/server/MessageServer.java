package io.waystation.system.server;

import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * A server for RocketMQ clients that runs in processes of its own: one name server and one broker
 * group. It keeps its data folder and its ports for life. Not thread-safe, but for {@link #kill()}
 * while other threads use its addresses.
 */
public interface MessageServer extends AutoCloseable {

    /** Starts it and returns when it serves; also after {@link #kill()} and {@link #stop()}. */
    void start();

    /** SIGKILL; returns when the processes are gone. */
    void kill();

    /** SIGTERM; returns when the processes have ended by themselves. */
    void stop();

    /** SIGSTOP: the processes keep their sockets and do nothing. */
    void pause();

    /** SIGCONT. */
    void resume();

    /** Returns when {@link #kill()} would leave consumer offsets as they are now. */
    void settle();

    /**
     * Lets all messages expire but those in the newest file, until the caller has seen enough.
     *
     * @throws UnsupportedOperationException when there is no such setting
     */
    void expire(BooleanSupplier enough);

    /** Name server, {@code host:port}. */
    String nameServer();

    /** The broker group's name. */
    String brokerName();

    /** The master's address, {@code host:port}. */
    String brokerAddress();

    /** Processes that make up the server; those that serve last. */
    List<Long> pids();

    /** Where it keeps its data. */
    Path folder();

    /** The last lines that it has written. */
    String logTail();

    /** Starts again on the same data and ports after a SIGKILL. */
    default void killAndRestart() {
        kill();
        start();
    }

    /** Ends the processes at once. */
    @Override
    void close();
}
