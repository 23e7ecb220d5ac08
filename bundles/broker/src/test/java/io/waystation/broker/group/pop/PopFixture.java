package io.waystation.broker.group.pop;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.PopReceipt;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.memory.MemoryGroupStore;

import java.util.List;

/** Base class for tests that consume a single-queue topic by POP. */
public abstract class PopFixture {
    public static final long INVISIBLE_MS = 10_000;

    /** The delay before an unordered POP delivery is written to the log. */
    static final long LINGER_MS = 5;

    public GroupFixture group = new GroupFixture().started();

    public PopProbe pop(int messages) {
        return pop(PopProbe.unordered(messages, INVISIBLE_MS, 0));
    }

    public PopProbe pop(PopCommand.Parameters parameters) {
        PopProbe probe = popNow(parameters);
        group.advanceMs(LINGER_MS);
        return probe;
    }

    /** Pops without advancing the clock, so an unordered delivery is not in the log yet. */
    PopProbe popNow(PopCommand.Parameters parameters) {
        PopProbe probe = new PopProbe(parameters, group.events);
        group.engine.pops().pop(probe);
        group.executor.run();
        return probe;
    }

    public void acknowledge(List<PopReceipt> receipts) {
        group.engine.pops().acknowledge("g", receipts, group.reply("settled"));
        group.executor.run();
    }

    public void sendToOneQueue(String... bodies) {
        group.engine
                .topics()
                .putTopic(new TopicSettings("T", 0, 1, 1, 6, 0, false), group.topicReply());
        group.send("T", 0, bodies);
        group.executor.run();
        group.drainEvents();
    }

    public long offset() {
        return group.engine.view().offset("g", queue());
    }

    public long queue() {
        TopicSettings topic = group.engine.view().topic("T");
        return topic == null ? -1 : topic.queue(0);
    }

    void queueAcknowledgement(PopReceipt receipt) {
        group.engine.pops().acknowledge("g", List.of(receipt), group.reply("settled"));
    }

    public void restart(MemoryGroupStore store) {
        group.engine.replication().detach();
        group.executor.run();
        long wallMs = group.environment.wallMs();
        group = new GroupFixture(store, true, GroupSetup.Retention.FOREVER);
        group.environment.setWallMs(wallMs);
        group.started();
        group.drainEvents();
    }
}
