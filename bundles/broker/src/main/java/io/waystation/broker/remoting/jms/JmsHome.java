package io.waystation.broker.remoting.jms;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.remoting.GroupTopology;
import io.waystation.internal.route.RouteRegistry;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides whether this group is the JMS home group, which stores all JMS state, and publishes the
 * route by which clients find it.
 *
 * <p>A group that stores JMS state remains the home group permanently. Until then, the controller
 * chooses a candidate, which publishes the route. However, another group may receive JMS state
 * through mirroring or from a restored backup. The candidate therefore accepts its first request
 * only if every other group has a master and none of them publishes the route.
 */
public final class JmsHome {
    private static final long CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final TopicRoute OFFERED =
            new TopicRoute(JmsProtocol.HOME_TOPIC, 1, 0, TopicSettings.READ, 0);
    private static final TopicRoute ESTABLISHED =
            new TopicRoute(JmsProtocol.HOME_TOPIC, 1, 1, TopicSettings.READ, 0);

    private final GroupName self;
    private final GroupTopology topology;
    private final RouteRegistry routes;
    private final BooleanSupplier hasState;
    private final SerialExecutor executor;
    private SerialExecutor.Scheduled nextCheck = () -> {};
    private @Nullable TopicRoute published;

    public JmsHome(
            GroupName self,
            GroupTopology topology,
            RouteRegistry routes,
            BooleanSupplier hasState,
            SerialExecutor executor) {
        this.self = self;
        this.topology = topology;
        this.routes = routes;
        this.hasState = hasState;
        this.executor = executor;
    }

    /**
     * Returns a predicate that tests whether a topic exists in any broker group other than the
     * given one.
     */
    public static Predicate<String> isInOtherGroup(GroupName self, RouteRegistry routes) {
        return topic -> !routes.queues(topic).keySet().stream().allMatch(self::equals);
    }

    /**
     * Starts publishing the route by which clients find the JMS home group. Must be called on the
     * group's executor, before the master's address is published.
     */
    public void start(Term term) {
        stop();
        published = null;
        publish(term);
    }

    /** Stops publishing the route to the JMS home group. Must be called on the group's executor. */
    public void stop() {
        nextCheck.cancel();
    }

    /** Returns why this group may not serve JMS now, or null if it may. Thread-safe. */
    @Nullable String refusal() {
        if (topology.isDraining()) {
            return "Group " + self + " is being deleted";
        }
        if (hasState.getAsBoolean()) {
            return null;
        }
        if (!isFirst() || rivals().findAny().isPresent()) {
            return "Group " + self + " is not the JMS home group";
        }
        for (GroupName group : topology.clusterGroups()) {
            if (!group.equals(self)
                    && routes.replicas(group).stream()
                            .noneMatch(replica ->
                                    replica.brokerId() == BrokerOptions.Replicas.MASTER_ID)) {
                return "The first use of JMS requires a master in every broker group; "
                        + group
                        + " has none";
            }
        }
        return null;
    }

    private void publish(Term term) {
        TopicRoute desired = hasState.getAsBoolean() ? ESTABLISHED : isCandidate() ? OFFERED : null;
        if (desired != null && !desired.equals(published)) {
            routes.publishTopics(self, term, List.of(desired));
        } else if (desired == null && routes.queues(JmsProtocol.HOME_TOPIC).containsKey(self)) {
            routes.withdrawTopics(self, term, List.of(JmsProtocol.HOME_TOPIC));
        }
        published = desired;
        nextCheck = executor.schedule(CHECK_INTERVAL_NS, () -> publish(term));
    }

    /**
     * Returns whether this group should publish the route to the JMS home group. If the nodes
     * disagree about which group is the candidate, the group with the lowest name wins.
     */
    private boolean isCandidate() {
        return isFirst()
                && rivals().noneMatch(rival ->
                        rival.getValue().equals(ESTABLISHED) || rival.getKey().compareTo(self) < 0);
    }

    private boolean isFirst() {
        return topology.clusterGroups().indexOf(self) == 0;
    }

    private Stream<Map.Entry<GroupName, TopicRoute>> rivals() {
        return routes.queues(JmsProtocol.HOME_TOPIC).entrySet().stream()
                .filter(entry -> !entry.getKey().equals(self));
    }
}
