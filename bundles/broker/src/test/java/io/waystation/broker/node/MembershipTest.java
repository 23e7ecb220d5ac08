package io.waystation.broker.node;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.NameList;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;

final class MembershipTest {
    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();

    @Test
    void notifiesMembersWhenAnotherJoins() throws Exception {
        Client first = fixture.client();
        RemotingCommand response = first.call(heartbeat("c1", "g", "T", "*"));
        assertCode(0, response);
        assertEquals("false", response.optionalText("IS_SUPPORT_HEART_BEAT_V2"));
        assertNotified(first);
        Client second = fixture.client();
        assertCode(0, second.call(heartbeat("c2", "g", "T", "*")));
        assertNotified(first);
        assertNotified(second);
        assertEquals(List.of("c1", "c2"), members(first));
        assertEquals(List.of("c1", "c2"), members(second));

        assertCode(0, second.call(heartbeat("c2", "g", "T", "*")));
        assertNull(first.pushed().poll(200, TimeUnit.MILLISECONDS), "nothing has changed");
    }

    @Test
    void notifiesOnLeaveDisconnectAndSubscriptionChange() throws Exception {
        Client stays = fixture.client();
        Client leaves = fixture.client();
        Client dies = fixture.client();
        assertCode(0, stays.call(heartbeat("c1", "g", "T", "*")));
        assertCode(0, leaves.call(heartbeat("c2", "g", "T", "*")));
        assertCode(0, dies.call(heartbeat("c3", "g", "T", "*")));
        for (int i = 0; i < 3; i++) {
            assertNotified(stays);
        }
        assertCode(
                0,
                leaves.call(
                        RemotingCommand.request(RequestCode.UNREGISTER_CLIENT)
                                .add("clientID", "c2")
                                .add("consumerGroup", "g")));
        assertNotified(stays);
        dies.channel().close();
        assertNotified(stays);
        assertEquals(List.of("c1"), members(stays));
        assertCode(0, stays.call(heartbeat("c1", "g", "T", "A || B", 2)));
        assertNotified(stays);
    }

    /**
     * RocketMQ's clients skip a heartbeat while another is in flight, so a pull can carry a newer
     * subscription than the last heartbeat.
     */
    @Test
    void queriesMemberWhoseSqlFilterIsNewerThanItsHeartbeat() throws Exception {
        Client member = fixture.client();
        assertCode(0, member.call(heartbeat("c1", "g", "T", "A", 1)));
        assertNotified(member);
        assertCode(0, member.call(send("T", 0, "for B", property("TAGS", "B"))));
        RemotingCommand pull = pull("g", "T", 0, 0, 0, "").remove("subVersion");
        pull.remove("expressionType").add("expressionType", "SQL92");
        assertCode(ResponseCode.SUBSCRIPTION_NOT_LATEST, member.call(pull.add("subVersion", 2)));

        RemotingCommand request = member.pushed().poll(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
        assertNotNull(request, "no request arrived");
        assertEquals(RequestCode.GET_CONSUMER_RUNNING_INFO, request.code());
        assertEquals("c1", request.requiredText("clientId"));
        String runningInfo =
                "{\"subscriptionSet\":[{\"topic\":\"T\",\"subString\":\"B\",\"subVersion\":2,"
                        + "\"tagsSet\":[\"B\"],\"codeSet\":[66]}]}";
        member.channel()
                .respond(
                        request.response(0).withBody(runningInfo.getBytes(StandardCharsets.UTF_8)));
        assertNotified(member);
        RemotingCommand again = pull("g", "T", 0, 0, 0, "").remove("subVersion");
        assertEquals(List.of("for B"), bodies(member.call(again.add("subVersion", 2))));
    }

    /**
     * With several broker groups, the broker must not query a member's subscriptions, because
     * concurrent queries can block all callback threads of the client.
     */
    @Test
    void sendsNoRequestToAMemberIfThereAreSeveralBrokerGroups() throws Exception {
        fixture.routes.publishTopics(
                new GroupName("broker-b"),
                new Term(1),
                List.of(new TopicRoute("RMQ_SYS_TRACE_TOPIC", 1, 1, 6, 0)));
        Client member = fixture.client();
        assertCode(0, member.call(heartbeat("c1", "g", "T", "A", 1)));
        assertNotified(member);
        assertCode(0, member.call(send("T", 0, "a", "")));

        RemotingCommand pull =
                pull("g", "T", 0, 0, 0, "").remove("subVersion").remove("expressionType");
        assertCode(
                ResponseCode.SUBSCRIPTION_NOT_LATEST,
                member.call(pull.add("subVersion", 2).add("expressionType", "SQL92")));
        assertNull(member.pushed().poll());
    }

    @Test
    void createsGroupAndRetryTopicOnFirstHeartbeat() throws Exception {
        Client client = fixture.client();
        assertCode(0, client.call(heartbeat("c1", "g", "T", "*")));
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(BrokerFixture.WAIT_S);
        while (!fixture.routes.has("%RETRY%g") && System.nanoTime() < deadline) {
            Thread.onSpinWait();
        }
        assertTrue(fixture.routes.has("%RETRY%g"));
    }

    @Test
    void refusesIllegalGroupsAndBodies() throws Exception {
        Client client = fixture.client();
        assertCode(29, client.call(heartbeat("c1", "no good", "T", "*")));
        assertCode(
                29,
                client.call(
                        RemotingCommand.request(RequestCode.HEART_BEAT)
                                .withBody(new byte[] {'{', '!'})));
    }

    @Test
    void memberListOfEmptyGroupFailsWithSystemError() throws Exception {
        assertCode(1, fixture.client().call(memberRequest()));
    }

    private static void assertNotified(Client client) throws InterruptedException {
        RemotingCommand request = client.pushed().poll(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
        assertNotNull(request, "no notification arrived");
        assertEquals(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, request.code());
        assertEquals("g", request.requiredText("consumerGroup"));
    }

    private static List<String> members(Client client) throws Exception {
        RemotingCommand response = client.call(memberRequest());
        assertCode(0, response);
        List<String> members = NameList.consumers(response.bodyBytes());
        response.release();
        return members;
    }

    private static RemotingCommand memberRequest() {
        return RemotingCommand.request(RequestCode.GET_CONSUMER_LIST_BY_GROUP)
                .add("consumerGroup", "g");
    }
}
