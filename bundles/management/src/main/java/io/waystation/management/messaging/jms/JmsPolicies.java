package io.waystation.management.messaging.jms;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.PolicyRules;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Manages the JMS policies for one operator. Thread-safe. */
public final class JmsPolicies {

    public static final Action PUT_JMS_POLICY =
            Action.of("PUT_JMS_POLICY", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action DELETE_JMS_POLICY = Action.of("DELETE_JMS_POLICY", Role.OPERATOR);

    private static final String PATTERN = "pattern";

    private final ActionContext context;
    private final JmsCalls broker;
    private final JmsManagement jms;
    private final ClusterFeatures features;

    public JmsPolicies(
            ActionContext context, Cluster cluster, JmsManagement jms, ClusterFeatures features) {
        this.features = features;
        this.context = context;
        this.broker = new JmsCalls(cluster);
        this.jms = jms;
    }

    @Endpoint(
            route = "GET /jms/policies",
            action = "SEE_JMS",
            summary = "Lists the JMS policies, the most specific pattern first")
    public List<JmsPolicy> list() {
        return context.read(
                JmsManagement.SEE_JMS,
                () ->
                        broker.list(JmsCommand.LIST_POLICIES, new JmsFields()).stream()
                                .map(JmsPolicy::of)
                                .toList());
    }

    @Endpoint(
            route = "GET /jms/policies/{name}/destinations",
            action = "PUT_JMS_POLICY",
            summary = "Lists the destinations that this pattern matches; its policy need not exist")
    public List<JmsDestination> matching(String name) {
        return context.preview(
                PUT_JMS_POLICY,
                () -> {
                    AddressPattern pattern = parse(name);
                    return jms.destinations().stream()
                            .filter(each ->
                                    pattern.matches(
                                            each.kind() == DestinationKind.QUEUE, each.name()))
                            .toList();
                });
    }

    @Endpoint(
            route = "PUT /jms/policies/{name}",
            action = "PUT_JMS_POLICY",
            summary = "Creates or replaces the policy for this pattern")
    public JmsPolicy put(String name, @Body Map<String, String> settings) {
        context.change(
                PUT_JMS_POLICY,
                new Change(name, "", new TreeMap<>(settings).toString()),
                () -> {
                    if (settings.containsKey(PATTERN)) {
                        throw Reason.INVALID.because(
                                "JMS_PATTERN_MISPLACED",
                                "The pattern belongs in the path, not among the settings");
                    }
                    checkLevel(name, settings);
                    Map<String, String> arguments = new HashMap<>(settings);
                    arguments.put(PATTERN, parse(name).text());
                    broker.call(
                            JmsCommand.PUT_POLICY,
                            JmsCalls.withArguments(new JmsFields(), arguments));
                });
        return new JmsPolicy(name, settings);
    }

    @Endpoint(
            route = "DELETE /jms/policies/{name}",
            action = "DELETE_JMS_POLICY",
            summary = "Deletes the policy for this pattern")
    public void delete(String name) {
        context.change(
                DELETE_JMS_POLICY,
                new Change(name, "", ""),
                () ->
                        broker.call(
                                JmsCommand.DELETE_POLICY,
                                JmsCalls.withArguments(
                                        new JmsFields(), Map.of(PATTERN, parse(name).text()))));
    }

    /**
     * Throws if the cluster cannot store a policy yet. A master of the previous release would take
     * a prefix for a part of the name.
     */
    public void checkLevel(String pattern, Map<String, String> settings) {
        JmsCalls.check(() ->
                PolicyRules.checkLevel(pattern, settings, features.isEnabled(FeatureLevel.V7)));
    }

    private static AddressPattern parse(String pattern) {
        return JmsCalls.valid(() -> AddressPattern.parse(pattern));
    }
}
