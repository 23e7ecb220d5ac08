package io.waystation.management.messaging.jms;

import static io.waystation.management.messaging.jms.JmsCalls.request;
import static io.waystation.management.messaging.jms.JmsCalls.validName;
import static io.waystation.management.messaging.jms.JmsCalls.withArguments;

import io.waystation.client.LossConsent;
import io.waystation.client.UnreadMessages;
import io.waystation.internal.access.AccessRules;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ClientErrors;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.monitoring.metrics.JmsSample;
import io.waystation.management.monitoring.metrics.JmsSamples;
import io.waystation.management.monitoring.metrics.VisibleSample;
import io.waystation.wire.jms.BridgeQueues;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;
import io.waystation.wire.jms.LinkErrors;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Manages JMS destinations, subscriptions and transactions for one operator. Thread-safe. */
public final class JmsManagement {

    public static final Action SEE_JMS = Action.of("SEE_JMS", Role.VIEWER).byName();
    public static final Action PUT_JMS_DESTINATION =
            Action.of("PUT_JMS_DESTINATION", Role.OPERATOR).previewedBy(Role.OPERATOR).byName();
    public static final Action DELETE_JMS_DESTINATION =
            Action.of("DELETE_JMS_DESTINATION", Role.OPERATOR).byName();
    public static final Action PURGE_JMS_MESSAGES =
            Action.of("PURGE_JMS_MESSAGES", Role.OPERATOR).previewedBy(Role.OPERATOR).byName();
    public static final Action SEND_JMS_MESSAGE =
            Action.of("SEND_JMS_MESSAGE", Role.OPERATOR).byName();
    public static final Action MOVE_JMS_MESSAGES =
            Action.of("MOVE_JMS_MESSAGES", Role.OPERATOR).byName();
    public static final Action DELETE_JMS_SUBSCRIPTION =
            Action.of("DELETE_JMS_SUBSCRIPTION", Role.OPERATOR).byName();
    public static final Action RESOLVE_JMS_TRANSACTION =
            Action.of("RESOLVE_JMS_TRANSACTION", Role.OPERATOR);

    private final ActionContext context;
    private final JmsCalls broker;
    private final JmsSamples samples;
    private final LinkRights links;

    /** Creates an instance that reports all rates as unknown, and creates no links. */
    public JmsManagement(ActionContext context, Cluster cluster) {
        this(context, cluster, new JmsSamples(InstantSource.system()), LinkRights.NONE);
    }

    public JmsManagement(
            ActionContext context, Cluster cluster, JmsSamples samples, LinkRights links) {
        this.context = context;
        this.broker = new JmsCalls(cluster);
        this.samples = samples;
        this.links = links;
    }

    /** Returns the operations that purge, move and retry messages. */
    public JmsTransfers transfers() {
        return new JmsTransfers(context, broker, this);
    }

    /** Returns all queues and topics but the bridges' own, sorted by name. */
    public List<JmsDestination> destinations() {
        List<JmsDestination> all = describe(null);
        Set<String> names = all.stream().map(JmsDestination::name).collect(Collectors.toSet());
        return all.stream()
                .filter(each ->
                        each.kind() != DestinationKind.QUEUE
                                || !BridgeQueues.contains(each.name(), names::contains))
                .sorted(Comparator.comparing(JmsDestination::name))
                .toList();
    }

    /** Returns the latest sample of the queues and topics that the user may see. */
    public VisibleSample sample() {
        Predicate<Resource> isPermitted = context.permitted(SEE_JMS);
        return new VisibleSample(
                context.filtered().read(SEE_JMS, samples::latest),
                load -> isPermitted.test(Resource.destination(load.name())));
    }

    /** Returns a destination, and has it charted from now on. */
    public JmsDestination destination(DestinationKind kind, String name) {
        context.on(Resource.destination(name)).require(SEE_JMS);
        JmsDestination destination = describe(JmsCalls.address(kind, name)).getFirst();
        samples.watch(destination.subject());
        return destination;
    }

    private List<JmsDestination> describe(@Nullable JmsAddress only) {
        return context.list(
                SEE_JMS,
                each -> Resource.destination(each.name()),
                () -> {
                    List<JmsFields> items =
                            broker.list(
                                    JmsCommand.LIST_DESTINATIONS,
                                    new JmsFields().with(JmsField.DESTINATION, only));
                    Map<JmsAddress, JmsFigures> figures = broker.measure(only);
                    JmsSample sample = samples.latest();
                    return items.stream()
                            .map(item ->
                                    JmsDestination.of(
                                            item,
                                            figures.get(item.get(JmsField.DESTINATION)),
                                            sample))
                            .toList();
                });
    }

    /** Returns the effective value of each setting of a destination, which need not exist. */
    public List<EffectiveSetting> settings(DestinationKind kind, String name) {
        return context.on(Resource.destination(name))
                .read(
                        SEE_JMS,
                        () ->
                                list(
                                        JmsCommand.EFFECTIVE_SETTINGS,
                                        request(kind, name),
                                        EffectiveSetting::of));
    }

    public JmsConsumer.Listing consumers(DestinationKind kind, String name) {
        return context.on(Resource.destination(name))
                .read(
                        SEE_JMS,
                        () ->
                                JmsConsumer.Listing.of(
                                        broker.call(
                                                JmsCommand.LIST_CONSUMERS, request(kind, name))));
    }

    /** Sends a text message, and returns its id. A queue is created on first use if that is on. */
    public String send(DestinationKind kind, String name, JmsDraft draft) {
        String id = "ID:" + UUID.randomUUID();
        context.on(Resource.destination(name))
                .change(
                        SEND_JMS_MESSAGE,
                        change(kind, name, id),
                        () ->
                                broker.call(
                                        JmsCommand.SEND_MESSAGE,
                                        request(kind, name)
                                                .with(
                                                        JmsField.MESSAGE,
                                                        draft.envelope(
                                                                        id,
                                                                        System.currentTimeMillis())
                                                                .encode())));
        return id;
    }

    /**
     * Creates a JMS destination, or changes the given settings of an existing one.
     *
     * @param settings the new values, keyed by the setting names that {@link JmsDestination}
     *     defines; numbers must be {@code Long}. An empty text removes a setting, so that the
     *     policies apply
     * @throws ManagementException NOT_ALLOWED for a new link that only an administrator may create
     */
    public JmsDestination put(DestinationKind kind, String name, Map<String, Object> settings) {
        String topic = settings.getOrDefault(JmsDestination.ROCKETMQ_TOPIC, "").toString();
        LinkAccess access = topic.isEmpty() ? null : links.of(kind, name, topic);
        String detail = new TreeMap<>(settings) + (access == null ? "" : " " + access.describe());
        context.on(Resource.destination(name))
                .change(
                        PUT_JMS_DESTINATION,
                        change(kind, name, detail),
                        () -> {
                            Map<String, Object> changes = new TreeMap<>(settings);
                            if (access != null && !access.permitted()) {
                                requireLinked(kind, name, topic);
                                // Do not send the link again: it may be removed before this request
                                // arrives.
                                changes.remove(JmsDestination.ROCKETMQ_TOPIC);
                            }
                            broker.call(
                                    JmsCommand.PUT_DESTINATION,
                                    withArguments(request(kind, name), changes));
                        });
        return destination(kind, name);
    }

    /** Creates a destination. Unlike {@link #put}, it fails with CONFLICT if the name is in use. */
    public JmsDestination create(DestinationKind kind, String name) {
        if (context.on(Resource.destination(name)).read(SEE_JMS, () -> exists(kind, name))) {
            throw Rejection.ALREADY_EXISTS.exception(name);
        }
        return put(kind, name, Map.of());
    }

    private boolean exists(DestinationKind kind, String name) {
        try {
            return !broker.list(JmsCommand.LIST_DESTINATIONS, request(kind, name)).isEmpty();
        } catch (ManagementException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
            return false;
        }
    }

    /** Returns whether the setting {@code JMS_LINK_ROLE} lets this user create links and routes. */
    public boolean mayLink() {
        return links.mayLink().getAsBoolean();
    }

    AccessRules clientRules() {
        return links.clients().get();
    }

    /** Lets a user who may not create links repeat an existing one, as a setup script does. */
    private void requireLinked(DestinationKind kind, String name, String topic) {
        try {
            if (describe(JmsCalls.address(kind, name)).getFirst().rocketmqTopic().equals(topic)) {
                return;
            }
        } catch (ManagementException e) {
            if (e.reason() != Reason.NOT_FOUND) {
                throw e;
            }
        }
        throw Rejection.LINK_RESTRICTED.exception();
    }

    /**
     * Returns who would gain access if a destination, which need not exist, were linked to a topic.
     */
    public LinkAccess previewLink(DestinationKind kind, String name, String topic) {
        return context.preview(
                PUT_JMS_DESTINATION,
                () -> {
                    if (Names.topicProblem(topic) != null
                            || Names.isSystemTopic(topic)
                            || topic.startsWith("%")) {
                        throw new ManagementException(
                                Reason.INVALID, ClientErrors.text(LinkErrors.TOPIC_NAME));
                    }
                    return links.of(kind, validName(name), topic);
                });
    }

    /** Deletes a destination with its messages. Fails with CONFLICT while it has consumers. */
    public void delete(DestinationKind kind, String name, boolean acceptLoss) {
        context.on(Resource.destination(name))
                .change(
                        DELETE_JMS_DESTINATION,
                        change(kind, name, ""),
                        () -> {
                            requireConsent(
                                    acceptLoss,
                                    name,
                                    () ->
                                            describe(JmsCalls.address(kind, name))
                                                    .getFirst()
                                                    .depth());
                            broker.call(JmsCommand.DELETE_DESTINATION, request(kind, name));
                        });
    }

    static void requireConsent(boolean acceptLoss, String name, LongSupplier messages) {
        LossConsent.of(acceptLoss).require(() -> UnreadMessages.of(name, messages.getAsLong()));
    }

    @Endpoint(
            route = "GET /jms/subscriptions",
            action = "SEE_JMS",
            summary = "Lists the subscriptions to JMS topics")
    public List<JmsSubscription> subscriptions() {
        return context.list(
                SEE_JMS,
                each -> Resource.destination(each.topic()),
                () -> list(JmsCommand.LIST_SUBSCRIPTIONS, new JmsFields(), JmsSubscription::of));
    }

    @Endpoint(
            route = "GET /jms/topics/{name}/subscriptions",
            action = "SEE_JMS",
            summary = "Lists the subscriptions to a topic")
    public List<JmsSubscription> subscriptions(String topic) {
        return context.on(Resource.destination(topic))
                .read(
                        SEE_JMS,
                        () ->
                                list(
                                        JmsCommand.LIST_SUBSCRIPTIONS,
                                        request(DestinationKind.TOPIC, topic),
                                        JmsSubscription::of));
    }

    /** Deletes a durable subscription. Fails with CONFLICT while it has consumers. */
    @Endpoint(
            route = "DELETE /jms/subscriptions/{name}",
            action = "DELETE_JMS_SUBSCRIPTION",
            summary = "Deletes the durable subscription with this id")
    public void unsubscribe(String id, @Default("false") boolean acceptLoss) {
        Optional<JmsSubscription> found =
                subscriptions().stream().filter(each -> each.id().equals(id)).findFirst();
        context.on(found.map(each -> Resource.destination(each.topic())).orElse(Resource.CLUSTER))
                .change(
                        DELETE_JMS_SUBSCRIPTION,
                        new Change(id, "", ""),
                        () -> {
                            found.ifPresent(each ->
                                    requireConsent(
                                            acceptLoss,
                                            each.topic() + "/" + each.name(),
                                            each::depth));
                            broker.call(
                                    JmsCommand.DELETE_SUBSCRIPTION,
                                    withArguments(
                                            new JmsFields(),
                                            Map.of("id", number("subscription id", id))));
                        });
    }

    /** Returns the in-doubt XA transaction branches. */
    @Endpoint(
            route = "GET /jms/transactions",
            action = "SEE_JMS",
            summary = "Lists the XA branches that are in doubt")
    public List<JmsTransaction> transactions() {
        return context.read(
                SEE_JMS,
                () -> list(JmsCommand.LIST_TRANSACTIONS, new JmsFields(), JmsTransaction::of));
    }

    /**
     * Heuristically commits or rolls back an in-doubt XA branch, or forgets a branch that was
     * completed heuristically.
     */
    @Endpoint(
            route = "POST /jms/transactions/{name}/{decision}",
            action = "RESOLVE_JMS_TRANSACTION",
            summary = "Decides the XA branch with this xid heuristically, or forgets it")
    public void resolve(String xid, JmsTransaction.Decision decision) {
        JmsCommand command =
                switch (decision) {
                    case COMMIT -> JmsCommand.COMMIT_TRANSACTION;
                    case ROLLBACK -> JmsCommand.ROLLBACK_TRANSACTION;
                    case FORGET -> JmsCommand.FORGET_TRANSACTION;
                };
        context.change(
                RESOLVE_JMS_TRANSACTION,
                new Change(xid, "", decision.name()),
                () ->
                        broker.call(
                                command,
                                new JmsFields().with(JmsField.XID, HexFormat.of().parseHex(xid))));
    }

    private <T> List<T> list(JmsCommand command, JmsFields request, Function<JmsFields, T> read) {
        return broker.list(command, request).stream().map(read).toList();
    }

    static long number(String what, String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw Reason.INVALID
                    .because("JMS_NOT_A_NUMBER", "The {0} must be a number", what)
                    .causedBy(e);
        }
    }

    static Change change(DestinationKind kind, String name, String detail) {
        return new Change(kind.name().toLowerCase(Locale.ROOT) + " " + name, "", detail);
    }
}
