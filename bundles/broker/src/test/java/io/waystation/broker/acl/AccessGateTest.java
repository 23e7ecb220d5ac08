package io.waystation.broker.acl;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.heartbeat;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.internal.call.None;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.spi.text.Text;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.TextTable;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Tests the authorization of signed and unsigned requests, with access control enabled and
 * disabled.
 */
final class AccessGateTest {
    private static final Credentials SHOP = new Credentials("shop", "secret of the shop");
    private static final Credentials BOSS = new Credentials("boss", "secret of the boss");
    private static final ClientRights SHOP_RIGHTS =
            new ClientRights(
                    "shop",
                    "secret of the shop",
                    false,
                    new Permissions(Map.of("orders", Permission.PUB_SUB, "prices", Permission.SUB)),
                    new Permissions(Map.of("shop-*", Permission.SUB)));
    private static final Map<String, ClientRights> USERS =
            Map.of(
                    "shop",
                    SHOP_RIGHTS,
                    "boss",
                    new ClientRights(
                            "boss",
                            "secret of the boss",
                            true,
                            new Permissions(Map.of()),
                            new Permissions(Map.of())));

    /** The requests that ordinary, non-administrative applications send. */
    private static final Set<Integer> APPLICATION_REQUESTS =
            Set.of(
                    RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2,
                    RequestCode.RECALL_MESSAGE,
                    RequestCode.END_TRANSACTION,
                    RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG,
                    RequestCode.PULL_MESSAGE,
                    RequestCode.LITE_PULL_MESSAGE,
                    RequestCode.QUERY_MESSAGE,
                    RequestCode.QUERY_CONSUMER_OFFSET,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    RequestCode.GET_MAX_OFFSET,
                    RequestCode.GET_MIN_OFFSET,
                    RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                    RequestCode.GET_EARLIEST_MSG_STORETIME,
                    RequestCode.HEART_BEAT,
                    RequestCode.UNREGISTER_CLIENT,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                    RequestCode.CHECK_CLIENT_CONFIG,
                    RequestCode.LOCK_BATCH_MQ,
                    RequestCode.UNLOCK_BATCH_MQ,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    RequestCode.POP_MESSAGE,
                    RequestCode.NOTIFICATION,
                    RequestCode.ACK_MESSAGE,
                    RequestCode.BATCH_ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME,
                    RequestCode.QUERY_ASSIGNMENT);

    @RegisterExtension final BrokerFixture fixture = new BrokerFixture();
    private final Client client = fixture.client();

    private static RemotingCommand signed(Credentials credentials, RemotingCommand request) {
        credentials.sign(request);
        return request;
    }

    private void assertRefused(String text, RemotingCommand request) throws Exception {
        RemotingCommand response = client.call(request);
        assertCode(ResponseCode.NO_PERMISSION, response);
        assertTrue(String.valueOf(response.remark()).contains(text), response.remark());
    }

    @Test
    void rejectsUnauthenticatedRequests() throws Exception {
        fixture.rules = new AccessRules(true, USERS);
        assertCode(0, client.call(signed(SHOP, send("orders", 0, "body", ""))));
        assertRefused("no access key", send("orders", 0, "body", ""));
        assertRefused(
                "no client user thief",
                signed(new Credentials("thief", "x"), send("orders", 0, "body", "")));
        assertRefused(
                "secret key of client user shop",
                signed(new Credentials("shop", "x"), send("orders", 0, "body", "")));
        RemotingCommand changed = signed(SHOP, send("orders", 0, "body", ""));
        assertRefused("secret key of client user shop", changed.withBody(new byte[] {1}));
    }

    /** Returns a send with SOFAMQ's signature of the body "body 12", whose CRC32 starts with 0. */
    private static RemotingCommand sofaMqSend(String body) {
        return send("orders", 0, body, "")
                .add("signature", "vVCNlnv0y/5bYG7+tED4nIVjoxrfMdoVCjUVrqUdPw0=")
                .add("accessKey", "shop")
                .add("instanceId", "MQ_1");
    }

    @Test
    void acceptsSofaMqSignaturesOnlyIfEnabled() throws Exception {
        fixture.rules = new AccessRules(true, USERS);
        assertRefused("SOFAMQ_SIGNATURE is off", sofaMqSend("body 12"));
        fixture.acceptsSofaMqSignature = true;
        assertCode(0, client.call(sofaMqSend("body 12")));
        assertRefused("secret key of client user shop", sofaMqSend("changed"));
    }

    @Test
    void onlyPublishersOfATopicMayActAsItsProducerGroup() throws Exception {
        fixture.rules = new AccessRules(true, USERS);
        for (RemotingCommand request :
                List.of(
                        RemotingCommand.request(RequestCode.HEART_BEAT)
                                .withBody(
                                        new HeartbeatData("id", List.of("%PUB%prices"), List.of())
                                                .encode()),
                        RemotingCommand.request(RequestCode.END_TRANSACTION)
                                .add("producerGroup", "%PUB%prices"),
                        RemotingCommand.request(RequestCode.UNREGISTER_CLIENT)
                                .add("producerGroup", "%PUB%prices"),
                        send("orders", 0, "body", "").remove("a").add("a", "%PUB%prices"))) {
            assertRefused("client user shop lacks PUB on topic prices", signed(SHOP, request));
        }
        assertRefused(
                "lacks SUB on consumer group other",
                signed(
                        SHOP,
                        RemotingCommand.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG)
                                .add("group", "other")));
    }

    @Test
    void rejectsRequestsWithoutPermission() throws Exception {
        assertCode(0, client.call(send("prices", 0, "body", "")));
        fixture.rules = new AccessRules(true, USERS);
        assertRefused(
                "client user shop lacks PUB on topic prices",
                signed(SHOP, send("prices", 0, "body", "")));
        assertCode(0, client.call(signed(SHOP, pull("shop-1", "prices", 0, 0))));
        assertRefused(
                "client user shop lacks SUB on consumer group other",
                signed(SHOP, pull("other", "prices", 0, 0)));
        assertRefused("lacks SUB on topic bills", signed(SHOP, pull("shop-1", "bills", 0, 0)));
        assertRefused(
                "lacks SUB on consumer group other",
                signed(SHOP, pull("shop-1", "%RETRY%other", 0, 0)));
        assertRefused(
                "lacks SUB on topic bills", signed(SHOP, heartbeat("c", "shop-1", "bills", "*")));
        assertCode(0, client.call(signed(SHOP, heartbeat("c", "shop-1", "orders", "*"))));
        assertCode(0, client.call(signed(BOSS, send("bills", 0, "body", ""))));
    }

    @Test
    void restrictsOtherRequestsToAdministrators() throws Exception {
        Set<Integer> allowed = new TreeSet<>();
        for (Field code : RequestCode.class.getFields()) {
            if (Modifier.isStatic(code.getModifiers()) && code.getType() == int.class) {
                RemotingCommand request = RemotingCommand.request(code.getInt(null));
                if (!missingPermission(request).contains("is not an administrator")) {
                    allowed.add(request.code());
                }
            }
        }
        assertEquals(new TreeSet<>(APPLICATION_REQUESTS), allowed);
        assertTrue(
                missingPermission(RemotingCommand.request(12_345))
                        .contains("is not an administrator"));
        fixture.rules = new AccessRules(true, USERS);
        RemotingCommand runtime = RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO);
        assertRefused("GET_BROKER_RUNTIME_INFO(28)", signed(SHOP, runtime));
    }

    /**
     * Returns the permission that the test user lacks for a request, or an empty string if the
     * request is allowed. A request that fails because of a missing field counts as allowed. The
     * permission check reads fields only for request types that non-administrators may send.
     */
    private static String missingPermission(RemotingCommand request) {
        try {
            return RequestPermissions.missingPermission(SHOP_RIGHTS, request);
        } catch (WireException e) {
            return "";
        }
    }

    @Test
    void reportsClientsThatWouldBeRejectedWhileDisabled() throws Exception {
        fixture.rules = new AccessRules(false, USERS);
        assertCode(0, client.call(heartbeat("old", "g", "T", "*")));
        assertCode(0, client.call(signed(SHOP, heartbeat("new", "shop-1", "orders", "*"))));
        assertCode(0, client.call(send("bills", 0, "body", "")));
        assertEquals(
                Set.of(
                        new ReplicaCalls.Client(
                                "old",
                                "127.0.0.1",
                                "",
                                Text.decode(
                                        "the request has no access key",
                                        "18:ACCESS_KEY_MISSING0:")),
                        new ReplicaCalls.Client("new", "127.0.0.1", "shop", Text.EMPTY)),
                Set.copyOf(client.ask(ReplicaCalls.CLIENTS, None.NONE).clients()));
        RemotingCommand ofPreviousRelease =
                RemotingCommand.request(RequestCode.GET_BROKER_RUNTIME_INFO).add("clients", true);
        Map<String, String> facts = TextTable.decode(client.call(ofPreviousRelease).bodyBytes());
        assertEquals("127.0.0.1\t\tthe request has no access key", facts.get("client old"));
    }
}
