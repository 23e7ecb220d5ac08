package io.waystation.simulation.retention;

import io.waystation.broker.group.readers.Peers;
import io.waystation.broker.group.readers.TopicReader;
import io.waystation.broker.memory.StepEnvironment;
import io.waystation.spi.GroupName;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The broker groups of one run, their model, and the virtual time that they share. */
final class World {
    static final List<String> TOPICS = List.of("payments", "payouts", "logs");
    static final List<String> READERS = List.of("first", "second", "popping");
    static final String RETRYING = "first";
    static final String DEAD_LETTERS = "%DLQ%first";
    static final String RETRIES = "%RETRY%first";

    private static final long OBSERVATION_MS = 10_000;

    final Model model;
    final List<ModelledBroker> brokers = new ArrayList<>();

    /** When each topic or consumer group was last deleted. */
    final Map<String, Long> deletedMs = new HashMap<>();

    private final StepEnvironment clock = new StepEnvironment();

    World(boolean hasGroupAge) {
        model = new Model(hasGroupAge);
        addBroker();
    }

    ModelledBroker addBroker() {
        brokers.add(new ModelledBroker(brokers.size(), this));
        return brokers.getLast();
    }

    List<ModelledBroker> running() {
        return brokers.stream().filter(broker -> broker.isUp).toList();
    }

    /** Returns the numbers of the broker groups that are down, and have not been removed. */
    Set<Integer> silent() {
        return brokers.stream()
                .filter(broker -> !broker.isUp && !broker.isRemoved)
                .map(broker -> broker.number)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Peers peersOf(ModelledBroker self) {
        return new Peers() {
            @Override
            public List<GroupName> groups() {
                return brokers.stream()
                        .filter(each -> !each.isRemoved)
                        .map(ModelledBroker::name)
                        .toList();
            }

            @Override
            public void announce(List<TopicReader> readers, boolean isComplete) {
                running().forEach(each -> each.announced.add(self.name(), readers, isComplete));
            }

            @Override
            public void requestList(GroupName group) {
                running().stream()
                        .filter(each -> each.name().equals(group))
                        .forEach(each -> each.group.engine.readers().repeat());
            }
        };
    }

    /** Returns when a reader that starts now must have offsets in every broker group. */
    long settlesAtMs(String reader, String topic) {
        return Stream.of(reader, topic)
                .filter(deletedMs::containsKey)
                .mapToLong(name -> deletedMs.get(name) + Model.RECREATED_SETTLING_MS)
                .reduce(model.nowMs + Model.SETTLING_MS, Math::max);
    }

    long wallMs() {
        return clock.wallMs();
    }

    Model.Topic topic(String name) {
        return model.topics.compute(
                name, (_, old) -> old == null || old.isDeleted ? new Model.Topic(name) : old);
    }

    /** Lets time pass second by second, and compares the brokers with the model meanwhile. */
    void advance(long ms) {
        for (long left = ms; left > 0; left -= 1_000) {
            leap(1_000);
            if (model.nowMs % OBSERVATION_MS == 0) {
                observe();
            }
        }
        observe();
    }

    /** Lets time pass in one step. */
    void leap(long ms) {
        model.nowMs += ms;
        clock.advanceMs(ms);
        for (ModelledBroker broker : running()) {
            broker.group.environment.advanceMs(ms);
            broker.group.executor.run();
        }
    }

    void observe() {
        running().forEach(ModelledBroker::observe);
    }

    /** A topic may stop waiting for a group that is back, but only once it knows its readers. */
    void endWaits() {
        for (Model.Topic topic : model.topics.values()) {
            for (ModelledBroker waiting : running()) {
                running().forEach(other -> endWait(topic, waiting.number, other.number));
            }
        }
    }

    private static void endWait(Model.Topic topic, int waiting, int other) {
        if (topic.waitsIn(waiting)
                && topic.awaited.get(waiting).remove(other)
                && !topic.isDeleted) {
            topic.readers.values().stream()
                    .filter(reader -> reader.homes.contains(other))
                    .forEach(reader -> reader.told.add(waiting));
        }
    }

    /** Ends a step with enough time for the running broker groups to hear from each other. */
    void settle() {
        advance(11_000);
        List<Integer> up = running().stream().map(broker -> broker.number).toList();
        for (Model.Topic topic : model.topics.values()) {
            topic.readers.values().stream()
                    .filter(reader -> !topic.isDeleted && !Collections.disjoint(reader.homes, up))
                    .forEach(reader -> reader.told.addAll(up));
        }
        for (ModelledBroker broker : running()) {
            model.topics.keySet().forEach(broker::checkRecords);
            model.topics.values().forEach(broker::checkWaiting);
            broker.group.drainEvents();
        }
    }

    static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
