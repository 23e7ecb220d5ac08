package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.ClientOptions;
import io.waystation.client.GroupTopics;
import io.waystation.client.Waystation;
import io.waystation.internal.call.HeadCalls;
import io.waystation.internal.call.HeadCalls.Position;
import io.waystation.system.BrokerTest;
import io.waystation.system.EachVersion;
import io.waystation.system.Reading;
import io.waystation.system.client.AdminCalls;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Received;
import io.waystation.system.client.RocketClient;
import io.waystation.wire.body.TopicConfig;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;

/** Skips the messages that block RocketMQ's orderly consumer. */
@Tag("full")
@Tag("clients")
@DisabledIfSystemProperty(named = "server", matches = "rocketmq")
final class SkipTest extends BrokerTest {
    /** The client stops pulling a queue of which it holds more than 1,000 messages. */
    private static final List<Integer> BACKLOGS = List.of(3, 1_200);

    @EachVersion
    void theConsumerContinuesInOrderWhetherOrNotItsBufferIsFull(ClientVersion version) {
        try (Waystation operator = Waystation.connect(ClientOptions.of(server().nameServer()))) {
            operator.admin().putTopic(new TopicConfig(topic, 2, 2, 6, false));
            GroupTopics master = operator.admin().topicsOf(server().brokerName());
            RocketClient client = connect(version);
            Producer producer = client.producer("P-" + group);
            List<QueueRef> queues = producer.queues(topic);
            for (int id = 0; id < queues.size(); id++) {
                producer.sendBatch(
                        numbers(0, BACKLOGS.get(id)).stream()
                                .map(body -> Outgoing.of(topic, body))
                                .toList(),
                        queues.get(id));
            }
            Set<QueueRef> blocked = ConcurrentHashMap.newKeySet();
            Queue<Received> consumed = new ConcurrentLinkedQueue<>();
            client.pushConsumer(
                    PushOptions.of(group, topic).inOrder(),
                    message -> {
                        if (message.body().equals("1")) {
                            blocked.add(message.queue());
                            return false;
                        }
                        return consumed.add(message);
                    });
            await().until(() -> blocked.size() == 2 && master.backlog(group, topic) == 1_201);
            String member = operator.admin().members(group).iterator().next().clientId();

            Supplier<List<Position>> heads =
                    () ->
                            AdminCalls.call(
                                            operator.admin(),
                                            master.master(),
                                            HeadCalls.LIST,
                                            new HeadCalls.Reader(group))
                                    .positions();

            assertEquals(queues.size(), heads.get().size());
            for (Position head : heads.get()) {
                assertEquals(
                        List.of(topic, 1L, member),
                        List.of(head.topic(), head.offset(), head.consumer()));
                AdminCalls.call(
                        operator.admin(),
                        master.master(),
                        HeadCalls.SKIP,
                        new HeadCalls.Skip(group, topic, head.queueId(), 1));
            }

            await().until(() -> heads.get().isEmpty());
            for (int id = 0; id < queues.size(); id++) {
                QueueRef queue = queues.get(id);
                assertEquals(
                        numbers(0, BACKLOGS.get(id)).stream()
                                .filter(body -> !body.equals("1"))
                                .toList(),
                        consumed.stream()
                                .filter(message -> message.queue().equals(queue))
                                .map(Received::body)
                                .toList());
            }
            assertEquals(
                    List.of("1", "1"), Reading.bodies(Reading.topic(client, "%DLQ%" + group, 2)));
        }
    }
}
