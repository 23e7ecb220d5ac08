package io.waystation.broker.acl;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The users {@code shop} and {@code bank} each have a topic of their name. Their clients have the
 * same producer group, consumer group and client id.
 */
final class SharedNamesTest {
    private static final int CHECK = RequestCode.CHECK_TRANSACTION_STATE;

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final User shop = new User("shop", fixture.client());
    private final User bank = new User("bank", fixture.client());
    private final User boss = new User("boss", fixture.client());

    private record User(String name, Client client) {
        CompletableFuture<RemotingCommand> start(RemotingCommand request) {
            new Credentials(name, "secret of " + name).sign(request);
            return client.start(request);
        }

        RemotingCommand call(RemotingCommand request) throws Exception {
            return start(request).get(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
        }

        void join(String clientId) throws Exception {
            assertCode(0, call(heartbeat(clientId, "g", name, "*")));
        }

        long prepare() throws Exception {
            String properties = property("TRAN_MSG", "true") + property("UNIQ_KEY", name);
            RemotingCommand response = call(send(name, 0, "of " + name, properties));
            assertCode(0, response);
            return SendResponseHeader.decode(response).queueOffset();
        }

        RemotingCommand next(int code) throws Exception {
            while (true) {
                RemotingCommand pushed =
                        client.pushed().poll(BrokerFixture.WAIT_S, TimeUnit.SECONDS);
                assertNotNull(pushed);
                if (pushed.code() == code) {
                    return pushed;
                }
            }
        }

        String nextCheckedTopic() throws Exception {
            RemotingCommand check = next(CHECK);
            check.release();
            return check.requiredText("topic");
        }
    }

    private static ClientRights rights(String name, String secretKey) {
        return new ClientRights(
                name,
                secretKey,
                name.equals("boss"),
                new Permissions(Map.of(name, Permission.PUB_SUB)),
                new Permissions(Map.of("g", Permission.SUB)));
    }

    private void enforce(String secretOfShop) {
        fixture.rules =
                new AccessRules(
                        true,
                        Map.of(
                                "shop", rights("shop", secretOfShop),
                                "bank", rights("bank", "secret of bank"),
                                "boss", rights("boss", "secret of boss")));
    }

    @BeforeEach
    void enforce() {
        enforce("secret of shop");
    }

    /** The bank's message is the later one, so the shop's was due when that is checked. */
    @Test
    void aCheckWaitsForAProducerThatMaySendToTheTopic() throws Exception {
        bank.join("bank");
        shop.prepare();
        shop.client.channel().close();
        bank.prepare();
        assertEquals("bank", bank.nextCheckedTopic());

        User restarted = new User("shop", fixture.client());
        restarted.join("shop");
        assertEquals("shop", restarted.nextCheckedTopic());
    }

    @Test
    void aConnectionWithARevokedKeyGetsNoCheck() throws Exception {
        bank.join("bank");
        shop.join("shop");
        enforce("another secret");
        String half = property("TRAN_MSG", "true");
        assertCode(0, boss.call(send("shop", 0, "of shop", half)));
        assertEquals("shop", boss.nextCheckedTopic());
        assertTrue(shop.client.pushed().stream().noneMatch(each -> each.code() == CHECK));
    }

    @Test
    void onlyAUserWhoMaySendToTheTopicEndsATransaction() throws Exception {
        long position = shop.prepare();
        for (int outcome : List.of(SysFlag.TRANSACTION_ROLLBACK, SysFlag.TRANSACTION_COMMIT)) {
            assertLacks("PUB", bank.call(end(position, outcome)));
        }
        assertCode(0, shop.call(end(position, SysFlag.TRANSACTION_COMMIT)));
        assertEquals(List.of("of shop"), bodies(shop.call(pull("g", "shop", 0, 0))));
    }

    private static RemotingCommand end(long position, int outcome) {
        return RemotingCommand.request(RequestCode.END_TRANSACTION)
                .add("topic", "bank")
                .add("producerGroup", "producers")
                .add("tranStateTableOffset", position)
                .add("commitLogOffset", position)
                .add("commitOrRollback", outcome)
                .add("msgId", "shop");
    }

    @Test
    void aReplyGoesOnlyToTheUserWhoSentTheRequest() throws Exception {
        assertCode(0, shop.call(send("shop", 0, "request", property("REPLY_TO_CLIENT", "id"))));
        bank.join("id");
        RemotingCommand pulled = boss.call(pull("g", "shop", 0, 0));
        String replyTo =
                new StoredMessage()
                        .wrap(ByteBuffer.wrap(pulled.bodyBytes()), 0)
                        .property("REPLY_TO_CLIENT");
        pulled.release();
        bank.join(String.valueOf(replyTo));

        RemotingCommand reply = RemotingCommand.request(RequestCode.SEND_REPLY_MESSAGE_V2);
        send("R", 0, "", property("REPLY_TO_CLIENT", String.valueOf(replyTo)))
                .forEachField(reply::add);
        var _ = boss.start(reply);
        boss.join("boss");
        bank.join("id");
        assertTrue(
                bank.client.pushed().stream()
                        .noneMatch(
                                each -> each.code() == RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT));
        shop.next(RequestCode.PUSH_REPLY_MESSAGE_TO_CLIENT).release();
    }

    @Test
    void aMessageIsNotHandedToAMemberThatMayNotReadItsTopic() throws Exception {
        bank.join("bank");
        String id = SendResponseHeader.decode(shop.call(send("shop", 0, "a", ""))).messageId();
        assertLacks(
                "SUB",
                boss.call(
                        RemotingCommand.request(RequestCode.CONSUME_MESSAGE_DIRECTLY)
                                .add("consumerGroup", "g")
                                .add("msgId", id)));
    }

    @Test
    void theGroupAloneDoesNotPermitAcknowledgementsAndLocks() throws Exception {
        for (int code :
                List.of(RequestCode.ACK_MESSAGE, RequestCode.CHANGE_MESSAGE_INVISIBLETIME)) {
            assertLacks(
                    "SUB",
                    bank.call(
                            RemotingCommand.request(code)
                                    .add("consumerGroup", "g")
                                    .add("topic", "shop")));
        }
        Set<MessageQueue> queues = Set.of(new MessageQueue("shop", "broker-a", 0));
        for (int code : List.of(RequestCode.LOCK_BATCH_MQ, RequestCode.UNLOCK_BATCH_MQ)) {
            byte[] body = new LockBatchRequest("g", "id", false, queues).encode();
            assertLacks("SUB", bank.call(RemotingCommand.request(code).withBody(body)));
        }
    }

    private static void assertLacks(String permission, RemotingCommand response) {
        assertCode(ResponseCode.NO_PERMISSION, response);
        assertEquals("client user bank lacks " + permission + " on topic shop", response.remark());
    }
}
