package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Tests how a group reacts to the topics that another broker group publishes. */
final class AutomaticTopicsTest {
    private static final GroupName OTHER = new GroupName("broker-b");
    private static final int READ_WRITE = 6;

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    private void publish(String topic, int permissions) {
        fixture.routes.publishTopics(
                OTHER, Term.NONE, List.of(new TopicRoute(topic, 3, 3, permissions, 0)));
    }

    private int responseCode(int request, String topic) throws Exception {
        RemotingCommand response =
                client.call(RemotingCommand.request(request).add("topic", topic));
        response.release();
        return response.code();
    }

    private void await(String topic) throws Exception {
        long untilNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(BrokerFixture.WAIT_S);
        while (responseCode(RequestCode.GET_TOPIC_CONFIG, topic) != ResponseCode.SUCCESS) {
            assertTrue(System.nanoTime() - untilNs < 0, "timed out waiting for" + topic);
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void doesNotRecreateDeletedTopicUntilAllGroupsDeletedIt() throws Exception {
        publish("T", READ_WRITE | TopicRoute.AUTOMATIC);
        await("T");
        assertCode(0, client.call(send("T", 2, "in the last of its queues", "")));
        assertEquals(0, responseCode(RequestCode.DELETE_TOPIC_IN_BROKER, "T"));
        publish("U", READ_WRITE | TopicRoute.AUTOMATIC);
        await("U");
        assertEquals(ResponseCode.TOPIC_NOT_EXIST, responseCode(RequestCode.GET_TOPIC_CONFIG, "T"));
        fixture.routes.withdrawTopics(OTHER, Term.NONE, List.of("T"));
        publish("V", READ_WRITE | TopicRoute.AUTOMATIC);
        await("V");
        publish("T", READ_WRITE | TopicRoute.AUTOMATIC);
        await("T");
    }

    @Test
    void sendDoesNotCreateTopicAssignedToOtherGroups() throws Exception {
        publish("T", READ_WRITE);
        assertCode(ResponseCode.TOPIC_NOT_EXIST, client.call(send("T", 0, "elsewhere", "")));
        assertCode(0, client.call(send("U", 0, "first", "")));
        assertTrue(fixture.routes.automaticTopics().containsKey("U"));
    }
}
