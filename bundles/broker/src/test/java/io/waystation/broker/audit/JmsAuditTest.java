package io.waystation.broker.audit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.node.BrokerFixture;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientChange;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

final class JmsAuditTest {

    private static final JmsAddress ORDERS = JmsAddress.queue("ORDERS");
    private static final Credentials BOSS = new Credentials("boss", "secret of the boss");
    private static final Credentials SHOP = new Credentials("shop", "secret of the shop");

    @RegisterExtension final BrokerFixture broker = new BrokerFixture();

    private final BrokerFixture.Client client = broker.client();
    private Credentials user = BOSS;

    @BeforeEach
    void createQueue() throws Exception {
        broker.rules =
                new AccessRules(
                        true, Map.of("boss", rights(BOSS, true), "shop", rights(SHOP, false)));
        call(JmsCommand.PUT_DESTINATION, orders());
        broker.audited.clear();
    }

    @Test
    void auditsEveryChangeOnceAndNoQuery() throws Exception {
        Set<JmsCommand> queries =
                EnumSet.of(
                        JmsCommand.LIST_DESTINATIONS,
                        JmsCommand.LIST_DELETED,
                        JmsCommand.LIST_SUBSCRIPTIONS,
                        JmsCommand.LIST_TRANSACTIONS,
                        JmsCommand.LIST_POLICIES,
                        JmsCommand.LIST_ROUTES,
                        JmsCommand.LIST_SCHEDULED,
                        JmsCommand.READ_SCHEDULED,
                        JmsCommand.PREVIEW_CANCEL,
                        JmsCommand.CHECK_ROUTE,
                        JmsCommand.PREVIEW_PURGE,
                        JmsCommand.LIST_CONSUMERS,
                        JmsCommand.BROWSE,
                        JmsCommand.MEASURE_DESTINATIONS,
                        JmsCommand.EFFECTIVE_SETTINGS);
        for (JmsCommand command : JmsCommand.values()) {
            broker.audited.clear();
            call(command, orders().with(JmsField.MESSAGES, List.of(orders().encode())));
            assertEquals(
                    queries.contains(command)
                            ? List.of()
                            : List.of("boss JMS_" + command + " queue ORDERS"),
                    broker.audited.stream()
                            .map(each ->
                                    each.accessKey() + " " + each.action() + " " + each.target())
                            .toList());
        }
    }

    @Test
    void auditsEachPurgeOnceWhateverItsSteps() throws Exception {
        for (int purges = 1; purges <= 2; purges++) {
            JmsFields request = orders().with(JmsField.SELECTOR, "a = 1");
            int steps = 0;
            do {
                request.with(
                        JmsField.CONTINUATION,
                        call(JmsCommand.PURGE, request).find(JmsField.CONTINUATION));
                steps++;
            } while (request.has(JmsField.CONTINUATION));
            assertTrue(steps > 1);
            assertEquals(
                    Collections.nCopies(
                            purges,
                            new ClientChange(
                                    "boss",
                                    "127.0.0.1",
                                    "JMS_PURGE",
                                    "queue ORDERS",
                                    "brokerGroup=broker-a selector=a = 1",
                                    "")),
                    broker.audited);
        }
    }

    @Test
    void auditsAPurgeThatContinuesFromAnotherMaster() throws Exception {
        call(
                JmsCommand.PURGE,
                orders().with(JmsField.CONTINUATION, new long[] {Long.MAX_VALUE, 0, 0, 0, 0}));
        assertEquals(1, broker.audited.size());
    }

    @Test
    void auditsADeniedChangeAndNeverAMessagesContents() throws Exception {
        byte[] message =
                new JmsFields().with(JmsField.PROPERTIES, Map.of("card", "confidential")).encode();
        call(JmsCommand.SEND_MESSAGE, orders().with(JmsField.MESSAGE, message));
        user = SHOP;
        call(JmsCommand.COMMIT_TRANSACTION, new JmsFields().with(JmsField.XID, new byte[] {1, 2}));
        assertEquals(
                List.of(
                        new ClientChange(
                                "boss",
                                "127.0.0.1",
                                "JMS_SEND_MESSAGE",
                                "queue ORDERS",
                                "brokerGroup=broker-a",
                                ""),
                        new ClientChange(
                                "shop",
                                "127.0.0.1",
                                "JMS_COMMIT_TRANSACTION",
                                "0102",
                                "brokerGroup=broker-a",
                                "NOT_ALLOWED: Client user shop is not an administrator")),
                broker.audited);
    }

    private static JmsFields orders() {
        return new JmsFields().with(JmsField.DESTINATION, ORDERS);
    }

    private static ClientRights rights(Credentials keys, boolean isAdministrator) {
        return new ClientRights(
                keys.accessKey(),
                keys.equals(BOSS) ? "secret of the boss" : "secret of the shop",
                isAdministrator,
                new Permissions(Map.of()),
                new Permissions(Map.of()));
    }

    private JmsFields call(JmsCommand command, JmsFields fields) throws Exception {
        RemotingCommand request =
                JmsOperation.MANAGE.request(fields.with(JmsField.NAME, command.name()));
        user.sign(request);
        RemotingCommand response = client.call(request);
        JmsFields result = JmsFields.decode(response.bodyBytes());
        response.release();
        return result;
    }
}
