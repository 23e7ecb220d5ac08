package io.waystation.simulation.retention;

import static io.waystation.simulation.retention.World.pick;

import io.waystation.simulation.retention.Model.Message;
import io.waystation.simulation.retention.Model.Reader;
import io.waystation.simulation.retention.Model.Topic;

import java.util.List;
import java.util.Random;

/** How broker groups come and go in one step, and how topics move between them. */
record Placement(World world, Random random) {
    void failOver() {
        ModelledBroker broker = pick(random, world.running());
        stop(broker);
        broker.restart();
    }

    void stopBrokerGroup() {
        if (world.running().size() > 1) {
            stop(pick(random, world.running()));
        }
    }

    /** A long downtime pauses the age limits. The model has no pause, so the operator ends it. */
    void startBrokerGroup() {
        if (!world.silent().isEmpty()) {
            ModelledBroker broker = world.brokers.get(pick(random, List.copyOf(world.silent())));
            broker.restart();
            broker.group.engine.retention().resume(broker.group.completion(""));
        }
    }

    /** The others have to wait until its last word about a new reader has expired. */
    private void stop(ModelledBroker broker) {
        broker.stop();
        long nowMs = world.model.nowMs;
        world.model.topics.values().stream()
                .flatMap(topic -> topic.readers.values().stream())
                .filter(reader -> reader.settledMs > nowMs)
                .forEach(reader -> reader.settledMs = nowMs + Model.RECREATED_SETTLING_MS);
    }

    /** The operator gives up a broker group that is down, with its messages. */
    void removeBrokerGroup() {
        if (world.silent().isEmpty()) {
            return;
        }
        int lost = pick(random, List.copyOf(world.silent()));
        world.brokers.get(lost).isRemoved = true;
        world.model.present(lost).forEach(message -> message.isGone = true);
        for (Topic topic : world.model.topics.values()) {
            topic.awaited.values().forEach(awaited -> awaited.remove(lost));
            topic.readers.values().stream()
                    .filter(reader -> reader.homes.contains(lost))
                    .forEach(reader -> reader.told.clear());
            leave(topic, lost);
        }
    }

    /** Adds a topic to one broker group, drains it in another, and deletes it there. */
    void moveTopic() {
        Topic topic = world.model.topics.get(pick(random, World.TOPICS));
        ModelledBroker source = pick(random, world.running());
        List<ModelledBroker> others =
                world.running().stream().filter(each -> each != source).toList();
        if (others.isEmpty()
                || topic == null
                || topic.isDeleted
                || !topic.numbers.containsKey(source.number)) {
            return;
        }
        ModelledBroker target = pick(random, others);
        target.create(topic);
        world.advance(2_000);
        if (!canLeave(topic, source.number, target.number)) {
            return;
        }
        for (String reader : topic.readers.keySet()) {
            new Consumers(world, random).consume(source, topic, reader, false);
            topic.readers.get(reader).homes.add(target.number);
        }
        delete(topic, source);
    }

    private boolean canLeave(Topic topic, int source, int target) {
        List<Message> messages =
                world.model.present(source).stream()
                        .filter(each -> each.topic.name.equals(topic.name))
                        .toList();
        return world.silent().isEmpty()
                && !topic.isLinked(source)
                && messages.stream()
                        .allMatch(each -> each.queue != null && !topic.readers.isEmpty())
                && topic.readers.values().stream().allMatch(reader -> isSettledIn(reader, target));
    }

    private boolean isSettledIn(Reader reader, int broker) {
        return reader.told.contains(broker) && reader.settledMs <= world.model.nowMs;
    }

    /** The messages that remain in the source belong to a life of the topic that has ended. */
    private void delete(Topic topic, ModelledBroker source) {
        Topic ended = new Topic(topic.name);
        ended.isDeleted = true;
        ended.numbers.put(source.number, topic.numbers.get(source.number));
        ended.ends.putAll(topic.ends);
        world.model.present(source.number).stream()
                .filter(message -> message.topic == topic)
                .forEach(message -> message.topic = ended);
        leave(topic, source.number);
        source.group.engine.topics().deleteTopic(topic.name, source.group.completion(""));
        source.group.executor.run();
        world.deletedMs.put(topic.name, world.model.nowMs);
        Administration.unsettle(topic, world.model.nowMs + Model.RECREATED_SETTLING_MS);
    }

    private static void leave(Topic topic, int broker) {
        topic.numbers.remove(broker);
        topic.awaited.remove(broker);
        topic.ends.keySet().removeIf(queue -> queue.broker() == broker);
        topic.readers.values().forEach(reader -> reader.leave(broker));
        topic.deletedReaders.forEach(reader -> reader.leave(broker));
    }
}
