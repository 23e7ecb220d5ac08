package io.waystation.broker.remoting.consume;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.waystation.broker.filter.MessageFilter;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.PopHolder;
import io.waystation.broker.group.pop.PopCommand;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.limits.PropertyLimit;
import io.waystation.broker.rate.Permits;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.MemberFilters;
import io.waystation.broker.stats.Traffic;
import io.waystation.internal.store.MessageSink;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.header.PopResponseHeader;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.MessageWriter;
import io.waystation.wire.message.PopCheck;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/** A POP request that is waiting for its response. Used by one thread at a time. */
final class PendingPop extends PopCommand {
    /**
     * The minimum initial size of the response buffer. The initial size is estimated from the
     * length of the first message.
     */
    private static final int BUFFER_BYTES_MIN = 4_096;

    private static final int BUFFER_BYTES_MAX = 128 << 10;

    private final Origin origin;
    private final MessageFilter filter;
    private final Permits permits;
    private final Map<Queue, List<Long>> offsets = new LinkedHashMap<>();

    /**
     * The messages from the first retry on, in the order in which they were read. A retry is
     * rewritten to include its POP receipt once the pop time, which is part of it, is known.
     */
    private final List<Supplier<ByteBuffer>> deferred = new ArrayList<>();

    private final StringBuilder attemptsBefore = new StringBuilder();
    private ByteBuf body = Unpooled.EMPTY_BUFFER;
    private long takenBytes;
    private long skipped;

    /**
     * The POP request and the connection to respond on.
     *
     * @param isServed tests whether this broker currently serves the consumers in the client's zone
     * @param onOrderedRead receives the queue of each message that an ordered request takes
     * @param holder the client for which the deliveries are renewed, if any
     * @param start the value of {@link PopCommand#start}
     * @param members returns the current filters of the group's members
     * @param onBlocked must complete a request whose next message is for another member
     */
    record Origin(
            RemotingChannel channel,
            RemotingCommand request,
            BrokerContext context,
            BooleanSupplier isServed,
            LongConsumer onOrderedRead,
            @Nullable PopHolder holder,
            OptionalLong start,
            Supplier<MemberFilters> members,
            Consumer<PendingPop> onBlocked) {}

    private record Queue(String retryMark, int queueId) {
        static Queue of(Location place) {
            if (!place.isRetry()) {
                return new Queue(PopCheck.NORMAL, place.queueId());
            }
            return new Queue(
                    Names.isPopRetryV2(place.topic().name()) ? PopCheck.RETRY_V2 : PopCheck.RETRY,
                    place.queueId());
        }
    }

    private record Retried(Queue queue, StoredMessage message) {}

    PendingPop(Origin origin, Parameters wanted, MessageFilter filter, Permits permits) {
        super(wanted);
        this.permits = permits;
        this.origin = origin;
        this.filter = filter;
    }

    /** Returns this request, which must not have started, with permits and a new timeout. */
    PendingPop limitedTo(Permits granted, long waitMs) {
        return granted == permits && waitMs == parameters().waitMs()
                ? this
                : new PendingPop(
                        origin,
                        parameters().limitedTo(granted.messages(), waitMs),
                        filter,
                        granted);
    }

    @Override
    protected QueueRead read(QueueIndex queue, long from, Limits limits, MessageSink sink) {
        return origin.members.get().read(queue, from, limits, filter, sink);
    }

    @Override
    protected QueueRead readAgain(QueueIndex queue, long from, Limits limits, MessageSink sink) {
        MemberFilters members = origin.members.get();
        return members.read(queue, from, limits, members.ofRedeliveries(filter), sink);
    }

    @Override
    protected void completeBlocked() {
        origin.onBlocked.accept(this);
    }

    @Override
    protected String attemptId() {
        return origin.request.optionalText("attemptId", "");
    }

    @Override
    protected OptionalLong start() {
        return origin.start;
    }

    @Override
    protected void skipped(long messages) {
        skipped += messages;
        origin.context.traffic().skipped(parameters().group(), messages);
    }

    @Override
    protected @Nullable PopHolder holder() {
        return origin.holder;
    }

    /**
     * Returns whether a message in a retry topic is a POP retry. In the former format, the name of
     * a POP retry topic can collide with that of a push consumer group's retry topic. The topic may
     * then contain that group's messages too.
     */
    @Override
    protected boolean acceptsRetry(String retryTopic, ByteBuffer message) {
        if (Names.isPopRetryV2(retryTopic)) {
            return true;
        }
        ByteBuffer properties =
                new StoredMessage().wrap(message, message.position()).propertiesBytes();
        return MessageProperties.has(properties, PropertyName.FIRST_POP_TIME)
                || PropertyLimit.mayLackOptional(properties);
    }

    @Override
    protected void addMessage(Location place, int attempts, ByteBuffer stored) {
        ByteBuffer message = ClientCompatibility.decodable(stored, origin.request);
        takenBytes += message.remaining();
        origin.channel.flow().addResponseBytes(message.remaining());
        if (parameters().isOrdered()) {
            origin.onOrderedRead.accept(place.topic().queue(place.queueId()));
        }
        Queue queue = Queue.of(place);
        offsets.computeIfAbsent(queue, q -> new ArrayList<>()).add(place.offset());
        if (attempts > 0) {
            attemptsBefore
                    .append(attemptsBefore.isEmpty() ? "" : ";")
                    .append(queue.retryMark())
                    .append(" qo" + place.queueId() + "%" + place.offset() + " " + attempts);
        }
        if (!place.isRetry() && deferred.isEmpty()) {
            write(message);
            return;
        }
        ByteBuffer copy = ByteBuffer.allocate(message.remaining()).put(message).flip();
        deferred.add(
                place.isRetry()
                        ? () -> rewritten(new Retried(queue, new StoredMessage().wrap(copy, 0)))
                        : () -> copy);
    }

    private void write(ByteBuffer message) {
        if (body.capacity() == 0) {
            long full = (long) message.remaining() * parameters().messagesMax();
            body =
                    PooledByteBufAllocator.DEFAULT.directBuffer(
                            Math.clamp(full, BUFFER_BYTES_MIN, BUFFER_BYTES_MAX));
        }
        body.writeBytes(message);
    }

    @Override
    protected boolean submitRead(Runnable task) {
        return origin.context.readers().execute(task);
    }

    @Override
    protected boolean hasResponseMemory() {
        return origin.channel.flow().hasRoom();
    }

    @Override
    protected boolean whenMemoryAvailable(Runnable task) {
        return origin.channel
                .flow()
                .defer(
                        this::submitRead,
                        () -> {
                            if (isCancelled()) {
                                completeEmpty(false);
                            } else {
                                task.run();
                            }
                        });
    }

    private void releaseMemory() {
        origin.channel.flow().addResponseBytes(-takenBytes);
        takenBytes = 0;
    }

    @Override
    protected boolean isCancelled() {
        return !origin.channel.isOpen() || isStandby();
    }

    /**
     * Returns whether the client must wait because this broker currently serves only the consumers
     * in another zone.
     */
    boolean isStandby() {
        return !origin.isServed.getAsBoolean();
    }

    @Override
    public void committed() {
        int messages = offsets.values().stream().mapToInt(List::size).sum();
        permits.settle(messages);
        Traffic traffic = origin.context.traffic();
        traffic.read(parameters().topic(), parameters().group(), messages, takenBytes);
        traffic.zones().read(origin.channel, origin.request, parameters().topic(), messages);
        deferred.forEach(each -> write(each.get()));
        RemotingCommand response = response(ResponseCode.SUCCESS, popTimeMs(), remaining());
        List<PopResponseHeader.Offsets> queues = new ArrayList<>();
        offsets.forEach((queue, of) ->
                queues.add(new PopResponseHeader.Offsets(queue.retryMark(), queue.queueId, of)));
        String attempts = attemptsBefore.isEmpty() ? null : attemptsBefore.toString();
        origin.channel.respond(
                PopResponseHeader.writeOffsets(response, queues, attempts).withBody(body));
        releaseMemory();
    }

    @Override
    protected void completeEmpty(boolean isFull) {
        permits.settle(0);
        origin.context.traffic().missed();
        int code = isFull ? ResponseCode.POLLING_FULL : ResponseCode.POLLING_TIMEOUT;
        origin.channel.respond(response(code, 0, 0));
    }

    @Override
    public void refused(Refusal refusal) {
        permits.settle(0);
        body.release();
        releaseMemory();
        Refusals.respond(origin.channel, origin.request, refusal);
    }

    private RemotingCommand response(int code, long timeMs, long rest) {
        RemotingCommand response =
                PopResponseHeader.writeRest(
                        PopResponseHeader.write(
                                origin.request.response(code),
                                timeMs,
                                parameters().invisibleMs(),
                                reviveQueue()),
                        rest);
        return skipped == 0
                ? response
                : response.add(WaystationRequestCode.FILTERED_FIELD, skipped);
    }

    private int reviveQueue() {
        return parameters().isOrdered() ? PopCheck.ORDERED_QUEUE : 0;
    }

    /** Returns a retried message rewritten with the requested topic's name and its POP receipt. */
    private ByteBuffer rewritten(Retried each) {
        PopCheck check =
                new PopCheck(
                        popTimeMs(),
                        parameters().invisibleMs(),
                        reviveQueue(),
                        each.queue.retryMark,
                        origin.context.group(),
                        each.queue.queueId);
        List<Long> ofQueue = offsets.getOrDefault(each.queue, List.of());
        String receipt = check.at(ofQueue.getFirst(), each.message.queueOffset()).encode();
        PropertiesWriter properties =
                new PropertiesWriter()
                        .load(each.message.propertiesBytes())
                        .put(PropertyName.POP_CK, receipt);
        MessageWriter writer = new MessageWriter().copy(each.message);
        if (properties.length() <= PropertyLimit.BYTES_MAX) {
            writer.topic(parameters().topic());
        } else {
            // The receipt would exceed the size limit for properties, so omit it. The message keeps
            // the name of the retry topic, from which clients derive the receipt.
            properties.remove(PropertyName.POP_CK);
        }
        writer.properties(PropertyLimit.fit(properties.view()));
        ByteBuffer out = ByteBuffer.allocate(writer.size());
        writer.write(out);
        return out.flip();
    }
}
