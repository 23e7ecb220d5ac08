package io.waystation.bridge.config;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.StoredDocument;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * All remote brokers and bridges, sorted by name. A change that breaks a rule throws a {@code
 * ManagementException}.
 */
public record Definitions(List<RemoteBroker> brokers, List<Bridge> bridges) {
    private static final int BROKERS_MAX = 10;
    private static final int BRIDGES_MAX = 100;
    private static final StoredDocument<Definitions> STORED =
            new StoredDocument<>(DocumentType.BRIDGES, Definitions.class);

    public static final Definitions NONE = new Definitions(List.of(), List.of());

    public Definitions {
        brokers = brokers.stream().sorted(Comparator.comparing(RemoteBroker::name)).toList();
        bridges = bridges.stream().sorted(Comparator.comparing(Bridge::name)).toList();
    }

    public static Definitions in(KeyValues documents) {
        return STORED.read(documents).orElse(NONE);
    }

    /** Returns the current definitions, or throws while this node cannot decrypt them. */
    public static Definitions in(KeyValueCache store) {
        var view = store.view();
        if (STORED.isIn(view.stored()) && !STORED.isIn(view.plain())) {
            throw Reason.FAILED.because(
                    "BRIDGE_DEFINITIONS_LOCKED",
                    "This node lacks the key of the stored secrets, so it cannot read the bridges."
                            + " See 'waystation secrets status'");
        }
        return in(view.plain());
    }

    /** Stores a change for the whole cluster. */
    public static void change(KeyValueCache store, UnaryOperator<Definitions> change) {
        Definitions unusedIfReadable = in(store);
        store.change(now -> STORED.changes(change.apply(in(now))));
    }

    public Optional<RemoteBroker> findBroker(String name) {
        return brokers.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    public RemoteBroker broker(String name) {
        return findBroker(name)
                .orElseThrow(() ->
                        Reason.NOT_FOUND.because(
                                "BRIDGE_BROKER_UNKNOWN", "Remote broker {0} does not exist", name));
    }

    public Bridge bridge(String name) {
        return bridges.stream()
                .filter(each -> each.name().equals(name))
                .findFirst()
                .orElseThrow(() ->
                        Reason.NOT_FOUND.because(
                                "BRIDGE_UNKNOWN", "Bridge {0} does not exist", name));
    }

    /** Returns the inbound bridge that receives what an outbound one publishes. */
    public Optional<Bridge> inboundOppositeOf(Bridge bridge) {
        return bridges.stream()
                .filter(each -> each.movesInbound() && each.isOppositeOf(bridge))
                .findFirst();
    }

    /** Starts a stopped bridge. The backup that it came from may have omitted its broker's URL. */
    public Definitions withStarted(String name) {
        Bridge bridge = bridge(name);
        broker(bridge.broker()).validate();
        return with(bridge.started());
    }

    /** Adds or replaces a broker. */
    public Definitions with(RemoteBroker broker) {
        broker.validate();
        int max = Math.max(BROKERS_MAX, brokers.size());
        return new Definitions(plus(brokersExcept(broker.name()), broker, max), bridges);
    }

    /** Adds or replaces a bridge. */
    public Definitions with(Bridge bridge) {
        bridge.validate();
        RemoteBroker unusedIfKnown = broker(bridge.broker());
        Definitions others = withoutBridge(bridge.name());
        others.requireRoomFor(bridge);
        // A restore or the other site can have exceeded the limit, which must prevent no change.
        int max = Math.max(BRIDGES_MAX, bridges.size());
        return new Definitions(brokers, plus(others.bridges, bridge, max));
    }

    public Definitions withNew(Bridge bridge) {
        if (bridges.stream().anyMatch(each -> each.name().equals(bridge.name()))) {
            throw Reason.CONFLICT
                    .because("BRIDGE_EXISTS", "Bridge {0} already exists", bridge.name())
                    .at("name");
        }
        return with(bridge);
    }

    public Definitions withoutBridge(String name) {
        return new Definitions(
                brokers, bridges.stream().filter(each -> !each.name().equals(name)).toList());
    }

    public Definitions withoutBroker(String name) {
        for (Bridge bridge : bridges) {
            if (bridge.broker().equals(name)) {
                throw Reason.CONFLICT.because(
                        "BRIDGE_BROKER_IN_USE",
                        "Bridge {0} uses this broker. Delete the bridge first",
                        bridge.name());
            }
        }
        return new Definitions(brokersExcept(broker(name).name()), bridges);
    }

    private List<RemoteBroker> brokersExcept(String name) {
        return brokers.stream().filter(each -> !each.name().equals(name)).toList();
    }

    private void requireRoomFor(Bridge added) {
        // A paused bridge of a topic still collects messages in its subscription.
        Predicate<Bridge> isActive =
                each -> !each.stopped() && (each.movesTopic() || !each.paused());
        if (!isActive.test(added)) {
            return;
        }
        List<Bridge> active = bridges.stream().filter(isActive).toList();
        for (Bridge other : active) {
            if (other.source().overlaps(added.source())
                    && (!added.movesTopic() || other.target().equals(added.target()))) {
                throw Reason.CONFLICT.because(
                        "BRIDGE_SAME_SOURCE",
                        "Bridge {0} already moves these messages",
                        other.name());
            }
        }
        Set<Bridge> reached = new HashSet<>();
        for (Deque<Bridge> open = new ArrayDeque<>(List.of(added)); !open.isEmpty(); ) {
            Bridge last = open.remove();
            if (feeds(last, added)) {
                throw Reason.CONFLICT.because(
                        "BRIDGE_LOOP",
                        "Messages would circle through bridge {0}. Delete that bridge first, or"
                                + " pause it if it moves a queue",
                        last.name());
            }
            active.stream()
                    .filter(next -> feeds(last, next) && reached.add(next))
                    .forEach(open::add);
        }
    }

    /** The opposite bridges of a topic recognize each other's messages, and do not return them. */
    private static boolean feeds(Bridge first, Bridge next) {
        return first.target().overlaps(next.source()) && !first.isOppositeOf(next);
    }

    private static <T> List<T> plus(List<T> others, T added, int max) {
        if (others.size() >= max) {
            throw Reason.INVALID.because(
                    "BRIDGE_COUNT",
                    "A cluster may have {0} remote brokers and {1} bridges",
                    BROKERS_MAX,
                    BRIDGES_MAX);
        }
        return Stream.concat(others.stream(), Stream.of(added)).toList();
    }

    /** The limit keeps the names of a bridge's own queues within IBM MQ's 48 characters. */
    static void requireName(String name) {
        if (!name.matches("[A-Za-z0-9][\\w-]{0,26}")) {
            throw Reason.INVALID
                    .because(
                            "BRIDGE_NAME",
                            "A name must have 1 to 27 letters, digits, hyphens or underscores, and"
                                    + " begin with a letter or digit")
                    .at("name");
        }
    }
}
