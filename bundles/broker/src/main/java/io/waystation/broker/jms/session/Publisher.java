package io.waystation.broker.jms.session;

import io.waystation.broker.group.alarm.ExpiredArrivals;
import io.waystation.broker.group.alarm.IgnoredProperties;
import io.waystation.broker.jms.queue.DeadLetter;
import io.waystation.broker.jms.queue.DeletedDestinations;
import io.waystation.broker.jms.queue.Destination;
import io.waystation.broker.jms.queue.DestinationStorage;
import io.waystation.broker.jms.queue.Limit;
import io.waystation.broker.jms.queue.QueueStore;
import io.waystation.broker.jms.queue.QueuedMessage;
import io.waystation.broker.jms.queue.Subscription;
import io.waystation.broker.jms.queue.SubscriptionSpec;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.session.Recipients.Handover;
import io.waystation.internal.access.Permission;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.FullDestination;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.ReplyAliases;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Validates, routes and stores the messages that JMS clients send. {@link FanOut} makes them
 * visible to consumers when the send commits.
 */
final class Publisher {
    private static final String USER_ID = "JMSXUserID";
    private static final int COPIES_MAX = Limit.MESSAGE_COPIES.max();

    private final QueueStore store;
    private final DestinationStorage storage;
    private final Uploads uploads;
    private final FanOut fanOut;
    private final DuplicateKeys keys;
    private final VendorProperties vendor;
    private final ExpiredArrivals expired;

    /**
     * A validated message and the subscriptions that accept it.
     *
     * @param expected the present subscribers behind the topics' schedules among the targets. They
     *     must have room too, or scheduled messages would void their limits
     */
    private record Plan(
            JmsFields envelope,
            int bytes,
            Destination destination,
            List<Subscription> targets,
            List<Subscription> expected,
            @Nullable DeadLetter deadLetter) {
        /** Returns whether the message is for a destination whose subscriptions do not count it. */
        boolean passesThrough() {
            if (destination.address().isTemporary()) {
                return false;
            }
            for (Subscription target : targets) {
                if (target.destination() == destination && !target.spec().isBridge()) {
                    return false;
                }
            }
            return true;
        }
    }

    private record Demand(long messages, long bytes) {
        Demand plus(Demand other) {
            return new Demand(messages + other.messages, bytes + other.bytes);
        }
    }

    /**
     * What a request asks of a full destination.
     *
     * @param blockedMs how long the sender has waited for room; the maximum if it cannot wait
     */
    private record Terms(
            long blockedMs,
            boolean mustWait,
            boolean isCredited,
            boolean mayExceed,
            boolean isUnlimited) {
        static final Terms NO_WAIT = new Terms(Long.MAX_VALUE, false, false, false, false);

        static Terms of(ClientConnection sender, JmsFields request) {
            return new Terms(
                    request.get(JmsField.BLOCKED_MS, Long.MAX_VALUE),
                    isUnheard(request),
                    request.is(JmsField.CREDITED),
                    request.is(JmsField.CREDITED)
                            || (sender.holder != 0 && request.is(JmsField.MAY_EXCEED)),
                    request.is(JmsField.UNLIMITED));
        }
    }

    Publisher(
            QueueStore store,
            DestinationStorage storage,
            Uploads uploads,
            FanOut fanOut,
            DuplicateKeys keys,
            ReplicaAlarms alarms) {
        this.keys = keys;
        vendor = new VendorProperties(new IgnoredProperties(alarms, store.clock()));
        expired = new ExpiredArrivals(alarms, store.clock());
        this.store = store;
        this.storage = storage;
        this.uploads = uploads;
        this.fanOut = fanOut;
    }

    /**
     * Routes and stores the messages of a request, either all or none.
     *
     * @param checkWeight receives the running total of {@link RoutedMessage#weight()}, and throws
     *     if it exceeds the caller's limit
     */
    List<RoutedMessage> route(
            ClientConnection sender, Caller caller, JmsFields request, LongConsumer checkWeight) {
        try {
            return routeOrRefuse(sender, caller, request, checkWeight);
        } catch (WireException e) {
            if (!willBeRepeated(request, e)) {
                request.get(JmsField.MESSAGES, List.<byte[]>of()).forEach(this::countRefusal);
            }
            throw e;
        }
    }

    /** The client repeats a send that waits, and the messages of a refused batch one by one. */
    private static boolean willBeRepeated(JmsFields request, WireException refusal) {
        return request.is(JmsField.BATCH)
                || refusal.responseCode() == JmsError.BLOCKED.code()
                || (refusal.responseCode() == JmsError.FULL.code() && isUnheard(request));
    }

    /** Returns whether the application would not learn of a refusal from its call. */
    private static boolean isUnheard(JmsFields request) {
        return request.is(JmsField.MUST_WAIT) || SendCredits.waitsForRoom(request);
    }

    private void countRefusal(byte[] encoded) {
        try {
            store.catalog().countRefusal(JmsFields.decode(encoded).get(JmsField.DESTINATION));
        } catch (WireException malformed) {
            // It names no destination that could count it.
        }
    }

    private List<RoutedMessage> routeOrRefuse(
            ClientConnection sender, Caller caller, JmsFields request, LongConsumer checkWeight) {
        List<byte[]> messages = new ArrayList<>(request.get(JmsField.MESSAGES, List.of()));
        List<Plan> plans = new ArrayList<>(messages.size());
        Map<Long, Integer> usesOfUploads = new HashMap<>();
        long weight = 0;
        Handover common = Handover.of(request, caller);
        for (int i = 0; i < messages.size(); i++) {
            JmsFields envelope = JmsFields.decode(messages.get(i));
            Handover handover = common;
            if (Handover.isIn(envelope)) {
                handover = common.takeFrom(envelope, caller, store.catalog().gate());
                messages.set(i, envelope.encode());
            }
            if (caller.rights() != null) {
                messages.set(i, withUser(envelope, caller.user()).encode());
            }
            if (envelope.is(JmsField.ROUTE_WHEN_DUE)) {
                envelope.with(JmsField.SENDER, sender.origin.number);
                messages.set(i, envelope.with(JmsField.CLIENT_ID, sender.origin.clientId).encode());
            }
            byte[] encoded = messages.get(i);
            validate(envelope, encoded);
            int bytes = encoded.length + Uploads.bytesOf(sender, envelope, usesOfUploads);
            caller.require(Permission.PUB, envelope.get(JmsField.DESTINATION));
            Plan plan =
                    plan(envelope, bytes, sender.origin.number, sender.origin.clientId, handover);
            if (plans.isEmpty() || plans.getLast().destination != plan.destination) {
                plan.destination.producers().record(sender.asProducer(), store.clock().wallMs());
            }
            weight += Math.max(1, plan.targets.size());
            fanOut.admit(plan.targets, weight, request.has(JmsField.BLOCKED_MS));
            checkWeight.accept(weight);
            uploads.requireDisk(sender, encoded.length);
            plans.add(plan);
        }
        demandsOf(plans).forEach((target, demand) -> admit(sender, request, target, demand));
        Map<Long, List<Long>> bodies = new HashMap<>();
        usesOfUploads.forEach(
                (number, uses) -> bodies.put(number, uploads.takeFor(uses, sender, number)));
        List<RoutedMessage> routed = new ArrayList<>(plans.size());
        for (int i = 0; i < plans.size(); i++) {
            Plan plan = plans.get(i);
            List<Long> chunks = bodies.getOrDefault(plan.envelope.find(JmsField.UPLOAD), List.of());
            routed.add(write(plan, messages.get(i), chunks));
            if (!request.is(JmsField.NEVER_REPEAT) && !plan.envelope.is(JmsField.NEVER_REPEAT)) {
                keys.note(routed.getLast(), plan.destination, plan.envelope, sender);
            }
            vendor.check(sender, plan.destination, plan.envelope);
            reportIfExpired(sender, plan.destination, routed.getLast().message().expiresAtMs());
        }
        return routed;
    }

    private void reportIfExpired(ClientConnection sender, Destination target, long expiresAtMs) {
        long lateMs = expiresAtMs == 0 ? -1 : store.clock().wallMs() - expiresAtMs;
        if (lateMs >= 0) {
            expired.report(target.address().toString(), lateMs, sender::describe);
        }
    }

    /**
     * Publishes a message imported from a RocketMQ topic, splitting a large body into chunks.
     * Returns false if the destination is full.
     */
    boolean publishImported(JmsFields envelope) {
        byte[] body = envelope.get(JmsField.BODY, new byte[0]);
        int chunkedBytes = body.length > JmsProtocol.CHUNK_BYTES_MAX ? body.length : 0;
        if (chunkedBytes > 0) {
            envelope.with(JmsField.BODY, null)
                    .with(JmsField.UPLOAD, 0L)
                    .with(JmsField.BODY_LENGTH, chunkedBytes);
        }
        byte[] encoded = envelope.encode();
        Plan plan =
                plan(
                        envelope,
                        encoded.length + chunkedBytes,
                        Destination.NO_OWNER,
                        SubscriptionSpec.BRIDGE_CLIENT_ID,
                        Handover.NONE);
        if (plan.targets.size() > COPIES_MAX
                || !plan.targets.stream()
                        .allMatch(target ->
                                !target.awaitsCopies()
                                        && target.accepts(1, plan.bytes)
                                        && storage.refusalOf(target) == null)) {
            return false;
        }
        List<Long> chunks = new ArrayList<>();
        for (int from = 0; from < chunkedBytes; from += JmsProtocol.CHUNK_BYTES_MAX) {
            int to = Math.min(chunkedBytes, from + JmsProtocol.CHUNK_BYTES_MAX);
            chunks.add(store.payloads().add(Arrays.copyOfRange(body, from, to), 1, List.of()));
        }
        fanOut.commit(List.of(write(plan, encoded, chunks)));
        return true;
    }

    /**
     * Validates and publishes a message recovered from a truncated log tail in the quarantine. On
     * success, the message takes ownership of the given body chunks.
     */
    void republish(JmsFields envelope, List<Long> chunks) {
        byte[] encoded = envelope.encode();
        Plan plan = planWithoutSender(encoded);
        demandsOf(List.of(plan))
                .forEach((target, demand) -> checkQuota(target, demand, Terms.NO_WAIT));
        fanOut.commit(List.of(write(plan, encoded, chunks)));
    }

    /** Like {@link #republish}, for a purged message, which is only kept for an undo. */
    void republishPurged(JmsFields envelope, List<Long> chunks, DeletedDestinations deleted) {
        long untilMs = envelope.get(JmsField.PURGED_UNTIL);
        byte[] encoded = envelope.with(JmsField.PURGED_UNTIL, null).encode();
        Plan live = planWithoutSender(encoded);
        List<Subscription> keepers = deleted.keepersOfRepublished(live.targets, untilMs);
        Plan kept = new Plan(live.envelope, live.bytes, live.destination, keepers, List.of(), null);
        fanOut.commit(List.of(write(kept, encoded, chunks)));
    }

    private Plan planWithoutSender(byte[] encoded) {
        store.payloads().requireRoom(encoded.length);
        JmsFields envelope = validate(JmsFields.decode(encoded), encoded);
        int bytes = encoded.length + envelope.get(JmsField.BODY_LENGTH, 0);
        return plan(envelope, bytes, Destination.NO_OWNER, "", Handover.NONE);
    }

    /** The name comes first, because a STOMP client takes the first of similar headers. */
    private static JmsFields withUser(JmsFields envelope, String user) {
        Map<String, @Nullable Object> properties = new LinkedHashMap<>();
        properties.put(USER_ID, user);
        envelope.get(JmsField.PROPERTIES, Map.of()).forEach(properties::putIfAbsent);
        return envelope.with(JmsField.PROPERTIES, properties);
    }

    private static JmsFields validate(JmsFields envelope, byte[] encoded) {
        byte[] body = envelope.find(JmsField.BODY);
        int bodyBytes = body == null ? 0 : body.length;
        if (bodyBytes > JmsProtocol.CHUNK_BYTES_MAX
                || encoded.length - bodyBytes > JmsProtocol.HEADER_BYTES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "An envelope may have 256 KiB of headers and properties and 1 MiB of body");
        }
        int priority = envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY);
        if (priority < 0 || priority > QueuedMessage.PRIORITY_MAX) {
            throw JmsError.INVALID_REQUEST.exception(
                    "Priority " + priority + " is not between 0 and 9");
        }
        if (envelope.get(JmsField.EXPIRATION, 0L) < 0
                || envelope.get(JmsField.DELIVERY_TIME, 0L) < 0) {
            throw JmsError.INVALID_REQUEST.exception(
                    "Expiration and delivery time must not be negative");
        }
        return envelope;
    }

    private Plan plan(
            JmsFields envelope, int bytes, long connection, String clientId, Handover handover) {
        JmsAddress address = envelope.get(JmsField.DESTINATION);
        JmsAddress queue = ReplyAliases.queueOf(address);
        Destination destination =
                queue == null ? store.catalog().use(address) : store.catalog().get(queue);
        List<Subscription> targets =
                Recipients.of(
                        store.catalog(), destination, envelope, connection, clientId, handover);
        Recipients.Deferral deferral =
                envelope.is(JmsField.ROUTE_WHEN_DUE) && store.catalog().gate().isOpenForLevel7()
                        ? Recipients.untilDue(
                                store.catalog(), destination, envelope, connection, clientId)
                        : null;
        if (deferral == null) {
            return new Plan(
                    envelope, bytes, destination, targets, List.of(), handover.deadLetter());
        }
        List<Subscription> holders = new ArrayList<>(deferral.queues());
        deferral.topics().forEach(topic -> holders.add(scheduleOf(topic)));
        Set<Subscription> expected = new LinkedHashSet<>(targets);
        deferral.queues().forEach(expected::remove);
        return new Plan(envelope, bytes, destination, holders, List.copyOf(expected), null);
    }

    private Subscription scheduleOf(Destination topic) {
        return topic.subscriptions().stream()
                .filter(each -> each.spec().isSchedule())
                .findFirst()
                .orElseGet(() -> store.catalog().subscribe(topic, SubscriptionSpec.SCHEDULE));
    }

    /** Routes a message from a topic's schedule. Its send is confirmed, so no limit refuses it. */
    int routeDue(Destination topic, QueuedMessage message, JmsFields envelope) {
        List<Subscription> targets =
                Recipients.of(
                        store.catalog(),
                        topic,
                        envelope,
                        envelope.get(JmsField.SENDER, Destination.NO_OWNER),
                        envelope.get(JmsField.CLIENT_ID, ""),
                        Handover.NONE);
        store.payloads().retain(message.payload(), targets.size());
        List<RoutedMessage> parts = new ArrayList<>(1);
        for (int from = 0; from == 0 || from < targets.size(); from += COPIES_MAX) {
            var part = targets.subList(from, Math.min(targets.size(), from + COPIES_MAX));
            parts.add(
                    reserve(
                            new Plan(envelope, message.bytes(), topic, part, List.of(), null),
                            message,
                            0));
        }
        fanOut.commit(parts);
        return targets.size();
    }

    private static Map<Subscription, Demand> demandsOf(List<Plan> plans) {
        Map<Subscription, Demand> demands = new LinkedHashMap<>();
        for (Plan plan : plans) {
            Limit.MESSAGE_COPIES.check(Math.max(plan.targets.size(), plan.expected.size()));
            for (Subscription target : plan.targets) {
                demands.merge(target, new Demand(1, plan.bytes), Demand::plus);
            }
            for (Subscription target : plan.expected) {
                demands.merge(target, new Demand(1, plan.bytes), Demand::plus);
            }
        }
        return demands;
    }

    private void admit(
            ClientConnection sender, JmsFields request, Subscription target, Demand demand) {
        try {
            checkQuota(target, demand, Terms.of(sender, request));
        } catch (WireException e) {
            // What can never fit is the message's own fault, and must not block its queue.
            if (target.couldHold(demand.messages, demand.bytes)) {
                boolean sendsBack =
                        Arrays.stream(request.get(JmsField.DELIVERY_IDS, new long[0]))
                                .mapToObj(sender.deliveries::get)
                                .anyMatch(
                                        held -> held != null && held.subscription() == target.id());
                sender.origin.refusals.add(
                        store.rows().nextId(),
                        sendsBack ? RecentRefusals.NO_SUBSCRIPTION : target.id());
            }
            throw e;
        }
    }

    private void checkQuota(Subscription target, Demand demand, Terms terms) {
        storage.requireRoom(target, demand.bytes);
        target.destination().quota().requireRoom(demand.bytes);
        if (terms.isUnlimited
                || target.accepts(demand.messages, demand.bytes)
                || (terms.mayExceed && target.acceptsAsExcess(demand.messages, demand.bytes))
                || (terms.isCredited && target.takePromised(demand.messages, demand.bytes))) {
            return;
        }
        boolean couldFit = target.couldHold(demand.messages, demand.bytes);
        if (!couldFit && terms.mustWait) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "A send of %d bytes exceeds the quota of the %s even when that is empty"
                            .formatted(demand.bytes, target.destination().address()));
        }
        // The reservations of a transaction that has ended are about to be released.
        long timeoutMs =
                target.awaitsCopies()
                        ? Long.MAX_VALUE
                        : target.destination().settings().blockTimeoutMs();
        JmsError error = couldFit && terms.blockedMs < timeoutMs ? JmsError.BLOCKED : JmsError.FULL;
        JmsAddress full = target.destination().address();
        throw new FullDestination(
                error,
                full,
                "The "
                        + full
                        + " is full ("
                        + target.counters().depth()
                        + " messages, "
                        + target.counters().bytes()
                        + " bytes); consume messages or raise its quota");
    }

    private RoutedMessage write(Plan plan, byte[] encoded, List<Long> chunks) {
        JmsFields envelope = plan.envelope;

        long payload = 0;
        if (plan.targets.isEmpty()) {
            chunks.forEach(store.payloads()::release);
        } else {
            payload = store.payloads().add(encoded, plan.targets.size(), chunks);
        }
        long order =
                QueuedMessage.orderOf(
                        envelope.get(JmsField.PRIORITY, JmsProtocol.DEFAULT_PRIORITY));
        QueuedMessage message =
                new QueuedMessage(
                        order,
                        payload,
                        plan.bytes,
                        envelope.get(JmsField.EXPIRATION, 0L),
                        0,
                        MessageGroups.of(envelope),
                        plan.deadLetter == null ? 0 : DeadLetter.OTHER_BROKER,
                        plan.deadLetter,
                        store.index().keysOf(envelope));
        return reserve(plan, message, envelope.get(JmsField.DELIVERY_TIME, 0L));
    }

    private RoutedMessage reserve(Plan plan, QueuedMessage message, long dueMs) {
        long[] targets = new long[plan.targets.size()];
        for (int i = 0; i < targets.length; i++) {
            targets[i] = plan.targets.get(i).id();
        }
        RoutedMessage routed =
                new RoutedMessage(
                        store.rows().nextId(),
                        message,
                        dueMs,
                        targets,
                        plan.passesThrough() ? plan.destination : null);
        fanOut.reserve(routed);
        return routed;
    }
}
