package io.waystation.broker.group.pop;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.format.PopFilter;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.produce.SendCommand;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.broker.group.state.GroupState;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.PopState;
import io.waystation.internal.alarm.SharedLimit;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The entry point for POP consumption. The consumers of a group share all queues. A delivered
 * message is invisible to other consumers for a limited time, and is redelivered unless it is
 * acknowledged within that time. The {@link PopCommands} are thread-safe; all other methods are
 * confined to the group's executor.
 */
public final class PopService implements PopCommands, GroupFeature {
    private static final int EXPIRED_PER_CHECK_MAX = 1_024;

    /** The delay after which an expired delivery is reported again unless it has been settled. */
    private static final long EXPIRY_REPEAT_NS = TimeUnit.SECONDS.toNanos(5);

    /** Minimum interval between two checks for expired deliveries. */
    private static final long CHECK_INTERVAL_NS_MIN = TimeUnit.MILLISECONDS.toNanos(20);

    private static final SharedLimit DELIVERIES =
            new SharedLimit(
                    "unacknowledged POP messages",
                    PopRanges.DELIVERIES_MAX,
                    "Find the consumers that do not acknowledge.");
    private static final SharedLimit POLLS =
            new SharedLimit("waiting POP requests", PopLongPolls.POLLS_MAX, "Stop idle consumers.");

    private final SerialExecutor executor;
    private final NodeClock clock;
    private final CommandDispatcher dispatcher;
    private final Consumer<PopExpired> expired;
    private final BooleanSupplier isEverySiteAtLevel7;
    private final PopState state;
    private final PopReader reader;
    private final PopWriter writer;
    private final PopHolders holders;
    private final PopAcknowledgements acknowledgements;
    private SerialExecutor.@Nullable Scheduled timer;
    private long timerNs;

    public PopService(
            GroupState state,
            GroupStore store,
            Overlay overlay,
            BatchPipeline pipeline,
            SendWriter sends,
            SerialExecutor executor,
            PopReader.Context context) {
        this.executor = executor;
        this.clock = context.clock();
        this.dispatcher = context.dispatcher();
        this.expired = context.expired();
        this.isEverySiteAtLevel7 = context.isEverySiteAtLevel7();
        this.state = state.pops();
        holders = new PopHolders(clock);
        acknowledgements =
                new PopAcknowledgements(overlay, pipeline, executor, dispatcher, holders);
        reader = new PopReader(state, store, overlay, pipeline, context, acknowledgements::write);
        this.state.listen(reader::changed);
        writer = new PopWriter(state, overlay, pipeline, sends, clock, holders);
    }

    @Override
    public void pop(PopCommand command) {
        dispatcher.post(
                () -> {
                    holders.running(command.parameters().group(), command.holder());
                    reader.pop(command);
                },
                command);
    }

    @Override
    public void acknowledge(String group, List<PopReceipt> receipts, Reply<Integer> reply) {
        acknowledgements.add(new PopAcknowledgements.Acknowledgement(group, receipts, reply));
    }

    @Override
    public void changeInvisible(
            PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply) {
        dispatcher.post(() -> writer.changeInvisible(receipt, invisibleMs, suspends, reply), reply);
    }

    @Override
    public void renew(PopReceipt receipt, long invisibleMs, boolean suspends, Reply<Long> reply) {
        dispatcher.post(() -> writer.renew(receipt, invisibleMs, suspends, reply), reply);
    }

    @Override
    public void keep(String group, long client, List<Long> responses, Completion completion) {
        dispatcher.post(
                () -> {
                    holders.confirm(group, client, responses);
                    completion.committed();
                },
                completion);
    }

    @Override
    public void release(QueueKey key, Completion completion) {
        dispatcher.post(() -> writer.release(key, completion), completion);
    }

    @Override
    public void replace(PopReceipt receipt, SendCommand message) {
        dispatcher.post(
                () -> {
                    acknowledgements.write();
                    writer.replace(receipt, message);
                },
                message);
    }

    @Override
    public void putRequestMode(RequestMode mode, Completion completion) {
        dispatcher.post(() -> writer.putMode(mode, completion), completion);
    }

    @Override
    public boolean storesFilters() {
        return isEverySiteAtLevel7.getAsBoolean();
    }

    @Override
    public void putFilter(PopFilter filter, Completion completion) {
        dispatcher.post(() -> writer.putFilter(filter, completion), completion);
    }

    // The engine calls the public methods below on the group's executor.

    /** Starts tracking the expiry of open POP deliveries when this node becomes master. */
    @Override
    public void start() {
        state.schedule().start(clock, state.queues());
        // No client could report during the election.
        state.queues().stream()
                .flatMap(queue -> queue.deliveries().stream())
                .forEach(open -> holders.running(open.receipt().group(), open.holder()));
        scheduleExpiry();
    }

    /**
     * Stops tracking the expiry of POP deliveries, and refuses waiting requests, when this node
     * stops being master.
     */
    @Override
    public void stop(Refusal refusal) {
        state.schedule().clear();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        acknowledgements.stop(refusal);
        reader.stop(refusal);
    }

    /** Wakes the polls for a queue that has new messages. */
    @Override
    public void arrived(long queue) {
        reader.arrived(queue);
    }

    @Override
    public void applied() {
        scheduleExpiry();
    }

    /**
     * Sets the timer for the earliest delivery expiry, unless it already fires in time. Called
     * after records are applied.
     */
    private void scheduleExpiry() {
        long delayNs = state.schedule().nextExpiryDelayNs();
        if (delayNs < 0) {
            return;
        }
        long atNs = clock.monotonicNs() + Math.max(delayNs, CHECK_INTERVAL_NS_MIN);
        if (timer != null && timerNs - atNs <= 0) {
            return;
        }
        if (timer != null) {
            timer.cancel();
        }
        timerNs = atNs;
        timer = executor.schedule(Math.max(delayNs, CHECK_INTERVAL_NS_MIN), this::expireDeliveries);
    }

    /**
     * Completes the long polls that have timed out, and renews deliveries. Called about once a
     * second.
     */
    @Override
    public void tick() {
        reader.expirePolls();
        if (holders.expire()) {
            dispatcher.post(writer::renewHeld, _ -> {});
        }
    }

    /** Raises an alarm for each limit that is nearly reached. */
    public void reportLimits(ReplicaAlarms alarms) {
        DELIVERIES.report(state.deliveryCount(), alarms);
        POLLS.report(reader.waitingPolls(), alarms);
    }

    private void expireDeliveries() {
        timer = null;
        for (PopDelivery delivery :
                state.schedule().takeExpired(EXPIRED_PER_CHECK_MAX, EXPIRY_REPEAT_NS)) {
            if (delivery.isOrdered()) {
                reader.arrived(delivery.receipt().queue());
            } else {
                expired.accept(new PopExpired(delivery.receipt(), !delivery.isSuspended(), false));
            }
        }
        scheduleExpiry();
    }
}
