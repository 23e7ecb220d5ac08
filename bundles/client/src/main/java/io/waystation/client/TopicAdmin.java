package io.waystation.client;

import static io.waystation.client.Admin.request;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;
import io.waystation.wire.message.Names;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/** Changes and measures topics for {@link Admin}. Thread-safe. */
final class TopicAdmin {
    private final Admin admin;
    private final ClientCore core;

    TopicAdmin(Admin admin, ClientCore core) {
        this.admin = admin;
        this.core = core;
    }

    /**
     * Changes the first broker group last. Lists show its settings, so a change that has failed
     * halfway does not seem to be done, and a tool that compares settings repeats it.
     */
    List<TopicConfig> change(String topic, UnaryOperator<TopicConfig> change) {
        Map<String, TopicConfig> current =
                hosts(admin.brokerGroups().awaitAll(group -> find(topic, group)).complete());
        List<TopicConfig> stored =
                store(
                        new TreeSet<>(current.keySet()).descendingSet(),
                        current,
                        group -> change.apply(Objects.requireNonNull(current.get(group))),
                        false);
        Collections.reverse(stored);
        return stored;
    }

    List<TopicConfig> createOrChange(
            TopicConfig initial,
            Set<String> named,
            @Nullable UnaryOperator<TopicConfig> requested) {
        checkName(initial);
        UnaryOperator<TopicConfig> change =
                requested == null ? UnaryOperator.identity() : requested;
        GroupCalls groups = admin.brokerGroups();
        Function<GroupTopics, Optional<TopicConfig>> lookup = it -> find(initial.topicName(), it);
        Map<String, Optional<TopicConfig>> found = new TreeMap<>();
        if (named.isEmpty()) {
            GroupOutcomes<Optional<TopicConfig>> all = groups.awaitAll(lookup);
            found.putAll(
                    concernsUnknown(all, change.apply(initial), requested != null)
                            ? all.complete()
                            : groups.known(all));
        } else {
            Map<String, Optional<TopicConfig>> targets = groups.await(named, lookup).complete();
            found.putAll(groups.callAll(lookup).responses());
            found.putAll(targets);
        }
        Map<String, TopicConfig> current = hosts(found);
        // A broker group that the topic is leaving has it read-only, and is no model for another.
        TopicConfig model =
                current.values().stream()
                        .max(Comparator.comparingInt(each -> each.perm() & QueueData.PERM_WRITE))
                        .orElse(initial);
        List<TopicConfig> stored =
                store(
                        named.isEmpty() ? found.keySet() : new TreeSet<>(named),
                        current,
                        group -> change.apply(current.getOrDefault(group, model)),
                        named.isEmpty());
        if (stored.isEmpty()) {
            throw new WaystationException(
                    Failure.UNAVAILABLE,
                    "only weaker broker groups have a master now; try again, or name the groups");
        }
        return stored;
    }

    /** Returns whether a request is more than a new topic, and so must reach the unknown groups. */
    private boolean concernsUnknown(
            GroupOutcomes<Optional<TopicConfig>> found, TopicConfig created, boolean isChange) {
        if (found.failures().isEmpty()) {
            return false;
        }
        if (!hosts(found.responses()).isEmpty()) {
            return isChange;
        }
        // A name server remembers the topics of a group that is down, until it restarts.
        return created.writeQueueNums() == 0 || admin.topics().contains(created.topicName());
    }

    private static Map<String, TopicConfig> hosts(Map<String, Optional<TopicConfig>> found) {
        Map<String, TopicConfig> hosts = new TreeMap<>();
        found.forEach((group, topic) -> topic.ifPresent(settings -> hosts.put(group, settings)));
        return hosts;
    }

    /** Returns the settings that were stored. */
    private List<TopicConfig> store(
            Set<String> targets,
            Map<String, TopicConfig> current,
            Function<String, TopicConfig> desired,
            boolean avoidsWeaker) {
        // An invalid change must fail before the first group has it.
        Map<String, TopicConfig> planned = new TreeMap<>();
        targets.forEach(group -> planned.put(group, desired.apply(group)));
        admin.consent().require(() -> hiddenBy(planned, current));
        Set<String> stored = ConcurrentHashMap.newKeySet();
        Consumer<GroupTopics> step =
                group -> {
                    TopicConfig settings = Objects.requireNonNull(planned.get(group.name()));
                    if (put(group, settings, current.get(group.name()), avoidsWeaker)) {
                        stored.add(group.name());
                    }
                };
        GroupCalls groups = admin.brokerGroups();
        if (avoidsWeaker && current.isEmpty() && targets.size() > 1) {
            // A group that cannot write must not keep a new topic from the others.
            groups.known(groups.await(targets, GroupCalls.confirming(step)));
        } else {
            groups.change(targets, step);
        }
        return targets.stream()
                .filter(stored::contains)
                .map(planned::get)
                .collect(Collectors.toList());
    }

    /** Counts the unread messages in the queues that consumers can read now, but not afterwards. */
    private UnreadMessages hiddenBy(
            Map<String, TopicConfig> planned, Map<String, TopicConfig> current) {
        Set<MessageQueue> hidden = new HashSet<>();
        current.forEach((group, now) -> {
            for (int id = readable(planned.getOrDefault(group, now)); id < readable(now); id++) {
                hidden.add(new MessageQueue(now.topicName(), group, id));
            }
        });
        if (hidden.isEmpty()) {
            return UnreadMessages.NONE;
        }
        String topic = hidden.iterator().next().topic();
        // A change of named broker groups does not need the others, but these may know a reader.
        if (!admin.brokerGroups().callAll(GroupTopics::responding).failures().isEmpty()) {
            return UnreadMessages.of(topic, -1);
        }
        Admin complete = admin.requiringAllGroups();
        List<GroupTopics> closed = new ArrayList<>();
        hidden.stream()
                .filter(queue -> queue.queueId() == 0)
                .forEach(queue -> closed.add(admin.topicsOf(queue.brokerName())));
        return UnreadMessages.inQueues(complete, topic, hidden::contains)
                .plus(UnreadMessages.popRetries(complete, topic, closed));
    }

    private static int readable(TopicConfig topic) {
        return (topic.perm() & QueueData.PERM_READ) == 0 ? 0 : Math.max(0, topic.readQueueNums());
    }

    /** Returns false if a weaker group has declined a topic that it lacks. */
    private boolean put(
            GroupTopics group,
            TopicConfig topic,
            @Nullable TopicConfig before,
            boolean avoidsWeaker) {
        // The change was checked in all broker groups, so none may refuse it halfway.
        RemotingCommand request =
                putRequest(topic, before == null ? Collections.emptyMap() : before.attributes())
                        .add(WaystationRequestCode.ACCEPT_LOSS_FIELD, true)
                        .addIfPresent(
                                WaystationRequestCode.UNLESS_WEAKER_FIELD,
                                avoidsWeaker ? "true" : null);
        return admin.invoke(
                group.master(),
                request,
                response -> !response.has(WaystationRequestCode.SKIPPED_FIELD));
    }

    private static Optional<TopicConfig> find(String topic, GroupTopics group) {
        try {
            return group.find(topic);
        } catch (WaystationException e) {
            // RocketMQ 4 can only list all topics.
            if (e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
            return Optional.ofNullable(group.all().get(topic));
        }
    }

    void delete(String topic) {
        GroupCalls groups = admin.brokerGroups();
        SortedMap<String, GroupTopics> hosts = groups.requireAll();
        admin.consent()
                .require(() ->
                        UnreadMessages.ofTopic(admin.requiringAllGroups(), topic, hosts.values()));
        groups.change(hosts.keySet(), group -> group.deleteUnchecked(topic));
        core.routes().forget(topic);
        try {
            admin.await(
                    core.nameServers()
                            .invoke(
                                    () ->
                                            request(RequestCode.DELETE_TOPIC_IN_NAMESRV)
                                                    .add("topic", topic),
                                    response -> true));
        } catch (WaystationException e) {
            // Ignore a "not supported" response. A name server that does not support this request
            // learns of deleted topics from the brokers.
            if (e.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED) {
                throw e;
            }
        }
    }

    Map<MessageQueue, TopicOffset> stats(String topic) {
        Map<MessageQueue, TopicOffset> queues = new LinkedHashMap<>();
        topicTables(topic).forEach(table -> queues.putAll(table.queues()));
        return queues;
    }

    MessageCount count(String topic) {
        return MessageCount.ofTopic(topicTables(topic));
    }

    private List<TopicStatsTable> topicTables(String topic) {
        return queryHosts(
                topic,
                (group, master) ->
                        admin.invoke(
                                master,
                                request(RequestCode.GET_TOPIC_STATS_INFO).add("topic", topic),
                                response -> TopicStatsTable.decode(response.bodyBytes())));
    }

    /**
     * Sends a query about a topic to every broker group, and returns the responses of those that
     * have the topic.
     *
     * @param request takes the name of a broker group and the address of its master
     * @throws WaystationException ({@code NOT_FOUND}) if no group has the topic
     */
    <R> List<R> queryHosts(String topic, BiFunction<String, String, R> request) {
        Map<String, Optional<R>> responses =
                new TreeMap<>(
                        admin.brokerGroups()
                                .query(group -> ifHost(request, group.name(), group.master())));
        if (!core.options().isOwnBrokersOnly()) {
            // During a migration, a route can also lead to RocketMQ's brokers.
            Map<String, String> routed =
                    Admin.orIfAbsent(() -> routedMasters(topic), new TreeMap<>());
            Set<String> own = admin.brokerGroups().routes().keySet();
            routed.forEach((group, master) -> {
                if (!own.contains(group)) {
                    responses.put(group, ifHost(request, group, master));
                }
            });
        }
        List<R> found = new ArrayList<>();
        responses.values().forEach(response -> response.ifPresent(found::add));
        if (found.isEmpty()) {
            throw absent(topic);
        }
        return found;
    }

    private static <R> Optional<R> ifHost(
            BiFunction<String, String, R> request, String group, String master) {
        return Admin.orIfAbsent(() -> Optional.of(request.apply(group, master)), Optional.empty());
    }

    /** Returns the groups in a topic's route, and fails like {@link #absent} if it has none. */
    Set<String> routedGroups(String topic) {
        Set<String> groups = Admin.orIfAbsent(() -> routedMasters(topic).keySet(), new TreeSet<>());
        if (groups.isEmpty()) {
            throw absent(topic);
        }
        return groups;
    }

    /** Bypasses the route cache, which would refresh every topic that a monitoring tool polls. */
    private Map<String, String> routedMasters(String topic) {
        return TopicRoute.of(topic, admin.await(core.nameServers().route(topic))).masters();
    }

    /** Returns the error for a topic that no master has, or throws a more specific one. */
    WaystationException absent(String topic) {
        admin.brokerGroups().confirmAbsent(topic);
        Map<String, String> unusedIfRouted = routedMasters(topic);
        return new WaystationException(
                Failure.NOT_FOUND,
                ResponseCode.TOPIC_NOT_EXIST,
                "no broker has topic " + topic,
                null);
    }

    private static void checkName(TopicConfig topic) {
        String problem = Names.topicProblem(topic.topicName());
        if (problem != null) {
            throw new IllegalArgumentException(problem + ": '" + topic.topicName() + "'");
        }
    }

    /** Omits the attributes that are already stored, because RocketMQ refuses to set some again. */
    static RemotingCommand putRequest(TopicConfig topic, Map<String, String> stored) {
        checkName(topic);
        StringJoiner attributes = new StringJoiner(",");
        for (Map.Entry<String, String> attribute : topic.attributes().entrySet()) {
            if (!attribute.getValue().equals(stored.get(attribute.getKey()))) {
                attributes.add("+" + attribute.getKey() + "=" + attribute.getValue());
            }
        }

        RemotingCommand request =
                request(RequestCode.UPDATE_AND_CREATE_TOPIC)
                        .add("topic", topic.topicName())
                        .add("defaultTopic", Names.AUTO_CREATE_TOPIC)
                        .add("readQueueNums", topic.readQueueNums())
                        .add("writeQueueNums", topic.writeQueueNums())
                        .add("perm", topic.perm())
                        .add("topicFilterType", "SINGLE_TAG")
                        .add("topicSysFlag", topic.topicSysFlag())
                        .add("order", topic.order());
        if (attributes.length() > 0) {
            request.add("attributes", attributes.toString());
        }
        return request;
    }
}
