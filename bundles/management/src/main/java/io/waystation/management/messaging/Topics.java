package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.cluster.Zone;
import io.waystation.management.cluster.Zones;
import io.waystation.management.connect.Cluster;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.connect.Load;
import io.waystation.management.connect.Topic;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.body.TopicConfig;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Topics of the cluster, for one operator. Any thread. */
public final class Topics {

    public static final Action SEE_TOPICS = Action.of("SEE_TOPICS", Role.VIEWER);
    public static final Action CREATE_TOPIC = Action.of("CREATE_TOPIC", Role.OPERATOR);
    public static final Action CHANGE_TOPIC = Action.of("CHANGE_TOPIC", Role.OPERATOR);
    public static final Action CHANGE_LOCAL_FIRST =
            Action.of("CHANGE_LOCAL_FIRST", Role.OPERATOR).previewedBy(Role.VIEWER);
    public static final Action DELETE_TOPIC =
            Action.of("DELETE_TOPIC", Role.OPERATOR).previewedBy(Role.VIEWER);

    public static final int QUEUES_MAX = 1024;

    private final ActionContext context;
    private final Cluster cluster;
    private final GroupReader reader;
    private final Zones zones;

    public Topics(ActionContext context, Cluster cluster, GroupReader reader, Zones zones) {
        this.context = context;
        this.cluster = cluster;
        this.reader = reader;
        this.zones = zones;
    }

    /**
     * By name.
     *
     * @param all the system's, retries and dead letters, too
     */
    public List<Topic> list(boolean all) {
        return context.read(
                SEE_TOPICS,
                () ->
                        cluster.topics().stream()
                                .filter(topic -> all || Topic.isUserTopic(topic.name()))
                                .toList());
    }

    public Optional<Topic> find(String name) {
        return context.read(SEE_TOPICS, () -> current(name));
    }

    /** How many messages would be lost with a topic. */
    public long previewDelete(String name) {
        return context.preview(DELETE_TOPIC, () -> cluster.admin().topicCount(name).messages());
    }

    /** How many messages some topics have, and how many come; without those that are gone. */
    public Map<String, Load> loads(Collection<String> names) {
        return context.read(SEE_TOPICS, () -> cluster.loads(names, Admin::topicCount));
    }

    /** How much of the traffic of topics that are local first stayed in its zone. */
    public List<ZoneTraffic> zoneTraffic() {
        return context.read(
                SEE_TOPICS,
                () ->
                        ZoneTraffic.of(
                                reader.ask(Admin::zoneTraffic).values().stream()
                                        .flatMap(List::stream)
                                        .toList()));
    }

    private Optional<Topic> current(String name) {
        return cluster.topics().stream().filter(topic -> topic.name().equals(name)).findFirst();
    }

    /** Makes a topic on every broker group. */
    public void create(Topic topic) {
        context.change(
                CREATE_TOPIC,
                new Change(topic.name(), "", topic.describe()),
                () -> {
                    if (current(topic.name()).isPresent()) {
                        throw Rejection.ALREADY_EXISTS.exception(topic.name());
                    }
                    cluster.admin().putTopic(config(topic));
                });
    }

    /**
     * Changes a topic in the broker groups that have it.
     *
     * @param seen what the operator saw
     * @throws ManagementException CONFLICT when it is no longer that
     */
    public void change(Topic seen, Topic wanted) {
        change(CHANGE_TOPIC, seen, wanted);
    }

    private void change(Action action, Topic seen, Topic wanted) {
        context.change(
                action,
                new Change(wanted.name(), seen.describe(), wanted.describe()),
                () -> {
                    Topic now =
                            current(wanted.name())
                                    .orElseThrow(
                                            () ->
                                                    new ManagementException(
                                                            Reason.NOT_FOUND,
                                                            "There is no topic " + wanted.name()));
                    if (!now.equals(seen)) {
                        throw Rejection.MODIFIED.exception(now.describe());
                    }
                    cluster.admin().changeTopic(config(wanted));
                });
    }

    /** Zones of clients, each with the broker groups to which its producers would write. */
    public List<Zone> previewLocalFirst() {
        return context.preview(
                CHANGE_LOCAL_FIRST,
                () -> zones.list().stream().filter(zone -> !zone.name().isEmpty()).toList());
    }

    /**
     * Has clients write and read a topic in their own zone as long as it can be, or no longer.
     *
     * @return the topic as it is then
     */
    public Topic localFirst(String name, boolean isOn) {
        Topic seen =
                find(name)
                        .orElseThrow(
                                () ->
                                        new ManagementException(
                                                Reason.NOT_FOUND, "There is no topic " + name));
        Topic wanted =
                new Topic(
                        name,
                        seen.readQueues(),
                        seen.writeQueues(),
                        seen.readable(),
                        seen.writable(),
                        seen.ordered(),
                        isOn);
        change(CHANGE_LOCAL_FIRST, seen, wanted);
        return wanted;
    }

    /** Deletes a topic with its messages. */
    public void delete(String name) {
        context.change(
                DELETE_TOPIC,
                new Change(name, "", ""),
                () -> {
                    if (!Topic.isUserTopic(name) || current(name).isEmpty()) {
                        throw new ManagementException(
                                Reason.NOT_FOUND, "There is no topic " + name);
                    }
                    cluster.admin().deleteTopic(name);
                });
    }

    /**
     * What it takes that a topic is in some broker groups and in no others.
     *
     * @param groups empty: in all
     * @throws ManagementException NOT_FOUND when there is no such topic or group
     */
    public List<TopicMove> previewSpread(String name, Set<String> groups) {
        return context.read(SEE_TOPICS, () -> spread(groups).plan(name));
    }

    /** The same for all topics; what is left to be consumed is not looked at. */
    public List<TopicMove> previewSpread(Set<String> groups) {
        return context.read(SEE_TOPICS, () -> spread(groups).plan(Topic::isUserTopic));
    }

    /**
     * Has a topic in some broker groups and in no others. From others it goes when every message
     * there is consumed by every group that wants it; until then nothing more is written to it
     * there, and this is to be called again.
     *
     * @return as {@link #previewSpread(String, Set)}, after it
     */
    public List<TopicMove> spread(String name, Set<String> groups) {
        String to = groups.isEmpty() ? "all" : String.join("+", new TreeSet<>(groups));
        return context.apply(
                CHANGE_TOPIC,
                new Change(name, "", "groups=" + to),
                () -> {
                    checkName(name);
                    return spread(groups).carryOut(name);
                });
    }

    private TopicSpread spread(Set<String> groups) {
        return new TopicSpread(cluster.admin(), groups);
    }

    private static void checkName(String topic) {
        if (!Topic.isUserTopic(topic)) {
            throw Rejection.RESERVED_TOPIC.exception(topic);
        }
    }

    private static TopicConfig config(Topic topic) {
        checkName(topic.name());
        checkQueues(topic.readQueues());
        checkQueues(topic.writeQueues());
        int perm =
                (topic.readable() ? QueueData.PERM_READ : 0)
                        | (topic.writable() ? QueueData.PERM_WRITE : 0);
        return new TopicConfig(
                        topic.name(),
                        topic.readQueues(),
                        topic.writeQueues(),
                        perm,
                        topic.ordered())
                .with(TopicConfig.LOCAL_FIRST, Boolean.toString(topic.localFirst()));
    }

    private static void checkQueues(int queues) {
        if (queues < 1 || queues > QUEUES_MAX) {
            throw new ManagementException(
                    Reason.INVALID, "A topic must have 1 to " + QUEUES_MAX + " queues");
        }
    }
}
