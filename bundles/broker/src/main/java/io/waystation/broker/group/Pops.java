package io.waystation.broker.group;

import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.store.GroupStore;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Consumption by POP: consumers of a group share all queues, each message is one consumer's for
 * some time, and comes back when it is not acknowledged in that time. The public methods may be
 * called from any thread, the others are for the executor.
 */
public final class Pops {
    private static final int EXPIRED_AT_ONCE_MAX = 1_024;

    /** Who was told of an expired delivery is told again after this, unless it is settled. */
    private static final long AGAIN_NS = TimeUnit.SECONDS.toNanos(5);

    /** Deliveries are looked at no more often than this. */
    private static final long STEP_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final Posts posts;
    private final Consumer<PopExpired> expired;
    private final PopState state;
    private final PopReader reader;
    private final PopWriter writer;
    private final PopAcknowledgements acknowledgements;
    private SerialExecutor.@Nullable Scheduled timer;
    private long timerNs;

    Pops(
            GroupState state,
            GroupStore store,
            Overlay overlay,
            BatchPipeline pipeline,
            SendWriter sends,
            SerialExecutor executor,
            PopReader.Surroundings around) {
        this.executor = executor;
        this.clock = around.clock();
        this.posts = around.posts();
        this.expired = around.expired();
        this.state = state.pops();
        acknowledgements = new PopAcknowledgements(overlay, pipeline, executor, posts);
        reader = new PopReader(state, store, overlay, pipeline, around, acknowledgements::write);
        this.state.listen(reader::changed);
        writer = new PopWriter(state, overlay, pipeline, sends, clock);
    }

    /** Gives out messages. */
    public void pop(PopCommand command) {
        posts.post(() -> reader.pop(command), command::refused);
    }

    /**
     * Settles deliveries of one group: its consumers are done with the messages. Gives how many it
     * was; refused when none of them is known.
     */
    public void acknowledge(String group, List<PopReceipt> receipts, Reply<Integer> reply) {
        acknowledgements.add(new PopAcknowledgements.Acknowledgement(group, receipts, reply));
    }

    /**
     * Gives a delivery another time. Gives the time in its new receipt, with which the old one has
     * no meaning any more.
     *
     * @param invisibleMs from now on
     * @param suspends whether the next delivery does not count as another attempt
     */
    public void changeInvisible(
            PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply) {
        posts.post(
                () -> writer.changeInvisible(receipt, invisibleMs, suspends, reply),
                reply::refused);
    }

    /**
     * Stores a message in the place of one that was not acknowledged in time. Refused when that was
     * acknowledged meanwhile. The caller limits the bytes in flight.
     */
    public void replace(PopReceipt receipt, SendCommand message) {
        posts.post(
                () -> {
                    acknowledgements.write();
                    writer.replace(receipt, message);
                },
                message::refused);
    }

    /** Says how a group asks for the messages of a topic. */
    public void putRequestMode(RequestMode mode, Completion completion) {
        posts.post(() -> writer.putMode(mode, completion), completion::refused);
    }

    // --- for the engine

    /** Mastership begins. */
    void start() {
        state.schedule().start(clock, state.queues());
        applied();
    }

    /** Mastership ends. */
    void stop(Refusal refusal) {
        state.schedule().clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        acknowledgements.stop(refusal);
        reader.stop(refusal);
    }

    /** A queue has messages that it did not have before. */
    void arrived(long queue) {
        reader.arrived(queue);
    }

    /** Something was applied: sees to it that the first delivery's end is not missed. */
    void applied() {
        long inNs = state.schedule().nextInNs();
        if (inNs < 0) {
            return;
        }
        long atNs = clock.monotonicNs() + Math.max(inNs, STEP_NS);
        if (timer != null && timerNs - atNs <= 0) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerNs = atNs;
        timer = executor.schedule(Math.max(inNs, STEP_NS), this::timeIsOver);
    }

    /** About once a second. */
    void tick() {
        reader.expirePolls();
    }

    private void timeIsOver() {
        timer = null;
        for (PopDelivery delivery : state.schedule().takeOver(EXPIRED_AT_ONCE_MAX, AGAIN_NS)) {
            if (delivery.isOrdered()) {
                reader.arrived(delivery.receipt().queue());
            } else {
                expired.accept(new PopExpired(delivery.receipt(), !delivery.isSuspended(), false));
            }
        }
        applied();
    }
}
