package io.waystation.simulation.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.internal.access.ClientAccess;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.embedded.NodeApi;
import io.waystation.simulation.gateway.EchoProtocol;
import io.waystation.simulation.gateway.Gateways;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.body.LockBatchRequest;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.message.SysFlag;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.CallException;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingClient;
import io.waystation.wire.net.RemotingOptions;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Tries every request code and every route as a stranger, and as a user without rights. The codes
 * and routes come from the product's own tables, so a new one must be refused or be listed here.
 */
final class WithoutRightsTest {
    private static final String NAME = "wages";
    private static final Credentials NOBODY = new Credentials("nobody", "secret-of-nobody");
    private static final int TIMEOUT_MS = 60_000;
    private static final AtomicLong SEQUENCE = new AtomicLong();

    /** Some clients never sign them. They reveal addresses, and whether a named topic exists. */
    private static final String ROUTE_LOOKUPS = "GET_ROUTEINFO_BY_TOPIC GET_BROKER_CLUSTER_INFO";

    /** A reply needs the secret id of its request, and the check only parses a filter. */
    private static final String OPEN_TO_USERS =
            "SEND_REPLY_MESSAGE SEND_REPLY_MESSAGE_V2 CHECK_CLIENT_CONFIG";

    /**
     * They concern only the user's own connections, temporary destinations, consumers and branches.
     */
    private static final String OWN_JMS_STATE =
            "CONNECT DISCONNECT HEARTBEAT OPEN_ACKNOWLEDGEMENTS SET_CLIENT_ID WATCH_TEMPORARIES"
                    + " DELETE_DESTINATION FLOW RECALL CLOSE_CONSUMER ACKNOWLEDGE SETTLE ROLLBACK"
                    + " XA_START XA_END XA_PREPARE XA_COMMIT XA_ROLLBACK XA_FORGET XA_RECOVER";

    /** It answers with the user's own part, which is empty. */
    private static final String FILTERED_JMS = " MEASURE";

    /** They come before the sign-in, or concern only the caller's own session. */
    private static final String ROUTES_WITHOUT_ACTION =
            "post /set-up post /session delete /session get /openapi.json";

    /** They answer with the user's own part, which is empty. */
    private static final String FILTERED_ROUTES =
            "get /alarms get /alarms/summary get /dead-letters get /deleted/{kind} get"
                    + " /deleted/{kind}/window get /groups get /history get /jms/subscriptions get"
                    + " /jms/{kinds} get /topics post /account/password";

    private static IoThreads threads;
    private static Gateways nodes;
    private static NodeApi admin;
    private static String broker;
    private static long halfPosition;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        threads = new IoThreads("without-rights", 1);
        nodes = new Gateways(directory, 2, EchoProtocol.NAME, EchoProtocol::new, Map.of());
        nodes.awaitInSync();
        admin = nodes.administrator();
        nodes.createTopic(NAME, 1);
        admin.put("/jms/queues/" + NAME, Map.of());
        broker = "127.0.0.1:" + nodes.brokerPort(nodes.master());
        RemotingCommand half = request(RequestCode.SEND_MESSAGE_V2);
        half.remove("i").add("i", "TRAN_MSG\1true\2");
        halfPosition =
                connect(broker, null).call(half, TIMEOUT_MS).join().requiredLong("queueOffset");
        RemotingChannel owner = connect(broker, null);
        for (JmsOperation operation : List.of(JmsOperation.CONNECT, JmsOperation.OPEN_CONSUMER)) {
            RemotingCommand response = owner.call(jms(operation, "owner"), TIMEOUT_MS).join();
            assertEquals(ResponseCode.SUCCESS, response.code(), response.remark());
            response.release();
        }
        nodes.addUser(NOBODY.accessKey(), NOBODY.secretKey(), Map.of(), Map.of());
        nodes.enforceAccessControl();
    }

    @AfterAll
    static void stop() {
        nodes.close();
        threads.close();
    }

    @Test
    void theBrokerRefusesAStrangerEveryRequest() throws Exception {
        assertOpen("", notRefused(connect(broker, null), allCodes()));
    }

    @Test
    void theBrokerRefusesAUserAllButRepliesAndFilterChecks() throws Exception {
        assertOpen(OPEN_TO_USERS, notRefused(connect(broker, NOBODY), remotingCodes()));
    }

    @Test
    void aJmsUserReachesOnlyItsOwnState() {
        Map<String, String> open = new TreeMap<>();
        for (JmsOperation operation : JmsOperation.values()) {
            RemotingChannel channel = connect(broker, NOBODY);
            var connected =
                    channel.call(jms(JmsOperation.CONNECT, operation + "-id"), TIMEOUT_MS).join();
            assertEquals(ResponseCode.SUCCESS, connected.code(), connected.remark());
            connected.release();
            RemotingCommand response =
                    channel.call(jms(operation, operation + "-id"), TIMEOUT_MS).join();
            // A commit reports its refusal as a rollback, and only the broker may deliver.
            if (response.code() != JmsError.SECURITY.code()
                    && response.code() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                    && !String.valueOf(response.remark()).contains("nobody lacks")) {
                open.put(operation.name(), response.code() + " " + response.remark());
                assertFalse(
                        new String(response.bodyBytes(), StandardCharsets.UTF_8).contains(NAME));
            }
            response.release();
            channel.close();
        }
        assertOpen(OWN_JMS_STATE + FILTERED_JMS, open);
    }

    @Test
    void theNameServerAnswersOnlyRouteLookups() throws Exception {
        ClientAccess access = nodes.node(0).service(ClientAccess.class).orElseThrow();
        try (LocalNameServer server = new LocalNameServer(nodes.tls(0), access)) {
            for (Credentials keys : Arrays.asList(null, NOBODY)) {
                assertOpen(ROUTE_LOOKUPS, notRefused(connect(server.endpoint(), keys), allCodes()));
            }
        }
    }

    /** The controller has no request codes. Its port admits only those who prove the secret. */
    @Test
    void theControllersPortAnswersNoRequest() throws Exception {
        for (int code : allCodes().values()) {
            RemotingChannel channel = connect(nodes.address("n0", Gateways.TRANSPORT), NOBODY);
            var response = channel.call(request(code), TIMEOUT_MS);
            Throwable cause = assertThrows(CompletionException.class, response::join).getCause();
            assertTrue(
                    assertInstanceOf(CallException.class, cause).reason()
                            != CallException.Reason.TIMEOUT);
        }
    }

    @Test
    void everyRouteWithAnActionRefusesAStranger() {
        RouteWalk walk = new RouteWalk(admin, NAME);
        assertEquals(words(ROUTES_WITHOUT_ACTION), walk.routesWithoutAction());
        for (String token : List.of("", "not-a-token")) {
            Map<String, String> open = walk.as(admin.withToken(token)).callAll();
            assertTrue(open.size() > 200);
            open.values().removeIf(outcome -> outcome.contains("sign in"));
            assertOpen("", open);
        }
    }

    @Test
    void everyRouteRefusesOrShowsNothingToAUserWithoutRights() {
        admin.put("/roles/nothing", Map.of("level", "viewer", "topics", "nothing"));
        String token =
                admin.post("/tokens", Map.of("name", "nobody", "limitedRoles", "nothing"))
                        .path("token")
                        .asText();
        Map<String, String> open = new RouteWalk(admin.withToken(token), NAME).callAll();
        open.values().removeIf(outcome -> outcome.contains("requires the role"));
        assertOpen(FILTERED_ROUTES, open);
        open.forEach((route, outcome) -> assertFalse(outcome.contains(NAME), route + outcome));
    }

    private static void assertOpen(String expected, Map<String, String> open) {
        assertEquals(words(expected), open.keySet(), open::toString);
    }

    /** Splits a list of request names, or of routes such as {@code get /topics}. */
    private static Set<String> words(String list) {
        return new TreeSet<>(list.isEmpty() ? List.of() : List.of(list.split(" (?!/)")));
    }

    private static Map<String, Integer> remotingCodes() throws IllegalAccessException {
        Map<String, Integer> codes = new TreeMap<>(Map.of("(unknown)", 12_345));
        for (Class<?> table : List.of(RequestCode.class, WaystationRequestCode.class)) {
            for (Field field : table.getFields()) {
                if (field.getType() == int.class) {
                    codes.put(field.getName(), field.getInt(null));
                }
            }
        }
        return codes;
    }

    private static Map<String, Integer> allCodes() throws IllegalAccessException {
        Map<String, Integer> codes = remotingCodes();
        for (JmsOperation operation : JmsOperation.values()) {
            codes.put("JMS_" + operation, operation.code());
        }
        return codes;
    }

    private static RemotingChannel connect(String address, @Nullable Credentials keys) {
        RemotingOptions options =
                new RemotingOptions().credentials(() -> Optional.ofNullable(keys));
        return new RemotingClient(threads, (_, _) -> {}, options)
                .connect(Addresses.parse(address), TIMEOUT_MS)
                .join();
    }

    private static Map<String, String> notRefused(
            RemotingChannel channel, Map<String, Integer> codes) {
        Map<String, String> open = new TreeMap<>();
        codes.forEach((name, code) -> {
            RemotingCommand response = channel.call(request(code), TIMEOUT_MS).join();
            if (response.code() != ResponseCode.NO_PERMISSION) {
                open.put(name, response.code() + " " + response.remark());
            }
            response.release();
        });
        return open;
    }

    /** Returns a request that has the fields of all codes, and names {@link #NAME} in each. */
    private static RemotingCommand request(int code) {
        RemotingCommand request = RemotingCommand.request(code);
        words("topic originTopic group consumerGroup producerGroup clientID msgId a b c")
                .forEach(field -> request.add(field, NAME));
        words("e f g h queueId").forEach(field -> request.add(field, 0));
        request.add("d", 1)
                .add("i", "")
                .add(WaystationRequestCode.CLIENT_VERSION_FIELD, "test")
                .add("tranStateTableOffset", halfPosition)
                .add("commitLogOffset", halfPosition)
                .add("commitOrRollback", SysFlag.TRANSACTION_ROLLBACK);
        return request.withBody(body(code));
    }

    private static byte[] body(int code) {
        return switch (code) {
            case RequestCode.HEART_BEAT -> {
                var consumer = new ConsumerData(NAME, "CONSUME_POP", "CLUSTERING", "", List.of());
                yield new HeartbeatData(NAME, List.of(), List.of(consumer)).encode();
            }
            case RequestCode.LOCK_BATCH_MQ, RequestCode.UNLOCK_BATCH_MQ ->
                    new LockBatchRequest(NAME, NAME, false, Set.of(new MessageQueue(NAME, "g1", 0)))
                            .encode();
            case RequestCode.BATCH_ACK_MESSAGE ->
                    json(
                            "{'acks':[{'c':'N','t':'N','r':'0','so':0,'q':0,'rq':0,'pt':1,'it':1,'b':'AQ=='}]}");
            default ->
                    json(
                            "{'topic':'N','consumerGroup':'N','clientId':'N','messageModel':'CLUSTERING'}");
        };
    }

    private static byte[] json(String text) {
        return text.replace("'N'", "'" + NAME + "'")
                .replace('\'', '"')
                .getBytes(StandardCharsets.UTF_8);
    }

    private static RemotingCommand jms(JmsOperation operation, String connection) {
        JmsAddress address =
                switch (operation) {
                    case OPEN_CONSUMER -> JmsAddress.topic(NAME);
                    case CREATE_DESTINATION -> JmsAddress.queue("new");
                    default -> JmsAddress.queue(NAME);
                };
        JmsFields fields = new JmsFields().with(JmsField.DESTINATION, address);
        List<byte[]> messages = List.of(fields.encode());
        return operation.request(
                fields.with(JmsField.CONNECTION, connection)
                        .with(JmsField.ATTEMPT, SEQUENCE.incrementAndGet())
                        .with(JmsField.SEQUENCE, SEQUENCE.incrementAndGet())
                        .with(JmsField.EPOCH, operation == JmsOperation.CONNECT ? null : 1L)
                        .with(JmsField.CONSUMER, 1L)
                        .with(JmsField.NAME, NAME)
                        .with(JmsField.DURABLE, true)
                        .with(JmsField.SHARED, true)
                        .with(JmsField.UPLOAD, 1L)
                        .with(JmsField.BODY, new byte[1])
                        .with(JmsField.INDEX, 0)
                        .with(JmsField.CURSOR, 0L)
                        .with(JmsField.MESSAGES, messages));
    }
}
