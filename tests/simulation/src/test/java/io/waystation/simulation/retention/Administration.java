package io.waystation.simulation.retention;

import static io.waystation.simulation.retention.World.pick;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.Deletion;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.PolicyCommands;
import io.waystation.internal.call.PolicyCalls;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.management.messaging.retention.PolicyEdits;
import io.waystation.simulation.retention.Model.Reader;
import io.waystation.simulation.retention.Model.Topic;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** What operators, disks and clocks do in one step. */
record Administration(World world, Random random) {
    private static final List<Limit> LIMITS =
            List.of(
                    new Limit("age", "20min", 1_200_000),
                    new Limit("age", "3d", 259_200_000),
                    new Limit("age", "3d", 259_200_000),
                    new Limit("size", "100KB", 102_400),
                    new Limit("size", "100GB", 100L << 30),
                    new Limit("untilConsumed", "5min", 300_000),
                    new Limit("untilConsumed", "5min", 300_000),
                    new Limit("quota", "300KB", 307_200));

    private static final Set<String> ALARMS =
            Set.of("TOPIC_QUOTA_REACHED", "DISK_FULL", "DISK_HOLDERS", "RETENTION_PAUSED");

    private record Limit(String name, String text, long value) {}

    /** Names one limit, as {@code retention set} does, and checks the preview. */
    void setPolicy() {
        if (isRefused()) {
            return;
        }
        String pattern = pick(random, List.of("pay*", "pay*", "payments", "logs"));
        Limit limit = pick(random, LIMITS);
        TopicPolicy policy;
        try {
            PolicyEdits edits =
                    new PolicyEdits(
                            policies(world.running().getFirst()).list(), () -> Model.GROUP_AGE_MS);
            policy = edits.apply(pattern, Map.of(limit.name, limit.text));
        } catch (IllegalArgumentException contradictory) {
            return;
        }
        world.running().forEach(Administration::enforce);
        World.TOPICS.stream()
                .filter(topic -> PolicyEdits.covers(pattern, topic))
                .forEach(topic ->
                        world.model.setLimit(
                                topic, topic.equals(pattern), limit.name, limit.value));
        for (ModelledBroker broker : world.running()) {
            PolicyCalls.Preview preview =
                    broker.group.result(reply ->
                            policies(broker).preview(List.of(policy), _ -> Stream.of(), reply));
            boolean hasRoom = broker.usedBytes() < ModelledBroker.DISK_BYTES * 3 / 4;
            set(broker, policy);
            int deleted = enforce(broker);
            // A longer limit can shift what a nearly full disk deletes, which is no effect of the
            // policy.
            assertEquals(
                    hasRoom ? preview.effect().messages() : deleted,
                    deleted,
                    "the preview of " + policy);
        }
    }

    /** Management refuses a change that concerns a broker group without a master. */
    private boolean isRefused() {
        return !world.silent().isEmpty();
    }

    private void set(ModelledBroker broker, TopicPolicy policy) {
        policies(broker)
                .set(List.of(policy), world.wallMs(), "ann", broker.group.completion("policy"));
        broker.group.executor.run();
        assertEquals("policy done", broker.group.drainEvents().getLast());
    }

    private static int enforce(ModelledBroker broker) {
        broker.group.engine.retention().trimExpired(broker.group.completion(""));
        broker.group.executor.run();
        return broker.observe();
    }

    private static PolicyCommands policies(ModelledBroker broker) {
        return broker.group.engine.retention().policies();
    }

    void purge() {
        String topic = pick(random, World.TOPICS);
        world.running().forEach(broker -> purge(broker, topic));
    }

    private void purge(ModelledBroker broker, String topic) {
        PolicyCalls.Effect preview =
                broker.group.result(reply -> policies(broker).previewPurge(topic, reply));
        requestRemoval(broker, topic, true);
        PolicyCalls.Effect effect =
                broker.group.result(reply ->
                        policies(broker).purge(topic, preview.position(), "ann", true, reply));
        assertEquals(
                List.of(preview.messages(), preview.unread()),
                List.of((long) broker.observe(), effect.unread()));
    }

    void discardScheduled() {
        String topic = pick(random, World.TOPICS);
        world.running().forEach(broker -> discardScheduled(broker, topic));
    }

    private void discardScheduled(ModelledBroker broker, String topic) {
        requestRemoval(broker, topic, false);
        assertEquals(broker.scheduled(topic, "ann").items().size(), broker.observe());
    }

    private void requestRemoval(ModelledBroker broker, String topic, boolean isQueued) {
        world.model.present(broker.number).stream()
                .filter(each -> each.topic.name.equals(topic))
                .filter(each ->
                        isQueued
                                ? each.queue != null
                                        && !each.topic.isDeleted
                                        && !world.model.awaitsImport(each)
                                : each.queue == null)
                .forEach(each -> each.isRemovalRequested = true);
    }

    void addQueues() {
        String name = pick(random, World.TOPICS);
        GroupFixture group = pick(random, world.running()).group;
        int queues = ModelledBroker.QUEUES_MAX;
        if (group.engine.view().topic(name) != null) {
            group.engine
                    .topics()
                    .putTopic(
                            new TopicSettings(name, 0, queues, queues, 6, 0, false),
                            group.topicReply());
        }
    }

    /**
     * The new group gets the policies, as management copies them. Topics follow with their sends.
     */
    void addBrokerGroup() {
        if (world.running().size() + world.silent().size() < 3) {
            ModelledBroker added = world.addBroker();
            policies(world.running().getFirst())
                    .list()
                    .forEach((pattern, setting) -> {
                        if (setting.version() > 0) {
                            set(added, TopicPolicy.parse(pattern, setting.value()));
                        }
                    });
        }
    }

    void deleteTopic() {
        Topic topic = world.model.topics.get(pick(random, World.TOPICS));
        if (topic != null && !topic.isDeleted && !isRefused()) {
            topic.isDeleted = true;
            topic.imported = null;
            topic.readers.values().forEach(reader -> reader.told.clear());
            world.deletedMs.put(topic.name, world.model.nowMs);
            topic.numbers.keySet().stream()
                    .map(number -> world.brokers.get(number).group)
                    .forEach(group ->
                            group.engine.topics().deleteTopic(topic.name, group.completion("")));
        }
    }

    /** Undeletes the latest life of a topic, unless it has been created again. */
    void undeleteTopic() {
        Topic topic = world.model.topics.get(pick(random, World.TOPICS));
        if (topic == null
                || isRefused()
                || !topic.isDeleted
                || world.model.nowMs - world.deletedMs.get(topic.name) >= Deletion.WINDOW_MS) {
            return;
        }
        topic.numbers.forEach((broker, number) -> {
            GroupFixture group = world.brokers.get(broker).group;
            group.engine.view().deletions().all().values().stream()
                    .filter(each ->
                            each.deletedTopic() != null && each.deletedTopic().number() == number)
                    .forEach(each ->
                            group.engine.undelete().undelete(each.id(), group.completion("")));
            group.executor.run();
        });
        topic.isDeleted = false;
        unsettle(topic, world.model.nowMs + Model.RECREATED_SETTLING_MS);
    }

    void deleteReader() {
        if (isRefused()) {
            return;
        }
        String name = pick(random, World.READERS);
        world.deletedMs.put(name, world.model.nowMs);
        for (Topic topic : world.model.topics.values()) {
            Reader reader = topic.readers.remove(name);
            if (reader != null && !topic.isDeleted) {
                reader.deletedMs = world.model.nowMs;
                topic.deletedReaders.add(reader);
            }
        }
        // Its retries and dead letters go with it.
        for (String companion : List.of(World.RETRIES, World.DEAD_LETTERS)) {
            if (name.equals(World.RETRYING) && world.model.topics.containsKey(companion)) {
                world.model.topics.get(companion).isDeleted = true;
                world.running()
                        .forEach(each ->
                                each.group
                                        .engine
                                        .topics()
                                        .deleteTopic(companion, each.group.completion("")));
            }
        }
        world.running()
                .forEach(each ->
                        each.group
                                .engine
                                .topics()
                                .deleteGroup(name, true, each.group.completion("")));
    }

    static void unsettle(Topic topic, long untilMs) {
        topic.readers
                .values()
                .forEach(reader -> reader.settledMs = Math.max(reader.settledMs, untilMs));
    }

    /** A foreign file appears on, or leaves, the disk of a master or of its required slave. */
    void changeForeignFiles() {
        ModelledBroker broker = pick(random, world.running());
        long bytes =
                pick(
                        random,
                        List.of(
                                0L,
                                0L,
                                ModelledBroker.DISK_BYTES * 3 / 4,
                                ModelledBroker.DISK_BYTES));
        broker.foreignBytes = random.nextBoolean() ? bytes : 0;
        broker.slaveForeignBytes = bytes - broker.foreignBytes;
        broker.measureDisks();
    }

    /** A master's clock is three weeks ahead for a while, and the operator then corrects it. */
    void jumpClock() {
        GroupFixture group = pick(random, world.running()).group;
        world.model.messages.forEach(message -> message.mayBeDueMs = 0);
        group.environment.setWallMs(world.wallMs() + 21 * 86_400_000L);
        world.advance(5_000);
        new Traffic(world, random).send(Traffic.Kind.PLAIN);
        world.advance(15_000);
        group.environment.setWallMs(world.wallMs());
        world.advance(2_000);
        group.engine.retention().resume(group.completion(""));
    }

    /** Does what the alarms about refused sends advise, which must end them. */
    void followAdvice() {
        ModelledBroker broker = pick(random, world.running());
        List<String> followed = follow(broker);
        List<ReplicaAlarm> left = alarms(broker);
        // An alarm may have been about to be raised, and then has advice of its own.
        if (!left.isEmpty() && left.stream().noneMatch(alarm -> followed.contains(alarm.kind()))) {
            follow(broker);
        }
        assertEquals(List.of(), alarms(broker));
    }

    /** Returns the kinds of the alarms whose advice was followed. */
    private List<String> follow(ModelledBroker broker) {
        List<ReplicaAlarm> raised = alarms(broker);
        for (ReplicaAlarm alarm : raised) {
            switch (alarm.kind()) {
                case "TOPIC_QUOTA_REACHED" ->
                        List.of(alarm.subject(), World.RETRIES, World.DEAD_LETTERS)
                                .forEach(topic -> empty(broker, topic));
                case "RETENTION_PAUSED" ->
                        broker.group.engine.retention().resume(broker.group.completion(""));
                default -> {
                    broker.foreignBytes = 0;
                    broker.slaveForeignBytes = 0;
                    world.model.topics.keySet().forEach(topic -> empty(broker, topic));
                }
            }
        }
        world.advance(90_000);
        return raised.stream().map(ReplicaAlarm::kind).toList();
    }

    private void empty(ModelledBroker broker, String topic) {
        Topic life = world.model.topics.get(topic);
        if (life != null && life.isLinked(broker.number)) {
            life.imported.putAll(life.ends);
        }
        purge(broker, topic);
        discardScheduled(broker, topic);
    }

    private static List<ReplicaAlarm> alarms(ModelledBroker broker) {
        return broker.group.engine.alarms().list().stream()
                .filter(alarm -> ALARMS.contains(alarm.kind()))
                .toList();
    }
}
