package io.waystation.broker.filter;

import static io.waystation.broker.node.BrokerFixture.assertCode;
import static io.waystation.broker.node.BrokerFixture.bodies;
import static io.waystation.broker.node.BrokerFixture.property;
import static io.waystation.broker.node.BrokerFixture.pull;
import static io.waystation.broker.node.BrokerFixture.send;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.node.BrokerFixture;
import io.waystation.broker.node.BrokerFixture.Client;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.CheckClientConfig;
import io.waystation.wire.body.SubscriptionData;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** Tests SQL92 filtering with pull requests that carry their own expression. */
final class SqlFilterTest {
    private static BrokerFixture fixture;
    private static Client client;

    @BeforeAll
    static void open() throws Exception {
        fixture = new BrokerFixture();
        client = fixture.client();
        String red = property("colour", "red") + property("TAGS", "A");
        assertCode(0, client.call(send("T", 0, "five", property("price", "5") + red)));
        assertCode(0, client.call(send("T", 0, "ten", property("price", "10") + red)));
        assertCode(0, client.call(send("T", 0, "none", property("colour", "blue"))));
        assertCode(0, client.call(send("T", 0, "word", property("price", "much"))));
    }

    @AfterAll
    static void close() {
        fixture.close();
    }

    private static RemotingCommand pullBy(String expression) {
        return pull("G", "T", 0, 0, 0x4, expression)
                .remove("expressionType")
                .add("expressionType", "SQL92");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '"',
            value = {
                "price > 5; ten",
                "price >= 5 AND price <= 10; five ten",
                "price BETWEEN 6 AND 20; ten",
                "price IS NULL; none",
                "price IS NOT NULL; five ten word",
                "price = 5.0; five",
                "colour = 'red' OR colour = 'blue'; five ten none",
                "colour IN ('blue', 'green'); none",
                "NOT (colour = 'red'); none",
                "colour <> 'red'; none",
                "TAGS = 'A' AND price < 10; five",
                "colour STARTSWITH 'b'; none",
                "colour CONTAINS 'e' AND colour NOT ENDSWITH 'd'; none",
                "TRUE; five ten none word"
            })
    void returnsMatchingMessages(String expression, String expected) throws Exception {
        assertEquals(List.of(expected.split(" ")), bodies(client.call(pullBy(expression))));
    }

    @Test
    void advancesOffsetPastFilteredMessages() throws Exception {
        RemotingCommand nothing = client.call(pullBy("price > 1000"));
        assertCode(20, nothing);
        assertEquals(4, nothing.requiredLong("nextBeginOffset"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"price >", "price > 'a' AND", "a BETWEEN 3 AND 1", "((((", "'"})
    void rejectsInvalidExpression(String expression) throws Exception {
        assertCode(23, client.call(pullBy(expression)));
        assertCode(23, client.call(check(expression, "SQL92")));
    }

    @Test
    void validatesExpressionInClientConfigCheck() throws Exception {
        assertCode(0, client.call(check("price > 5", "SQL92")));
        assertCode(0, client.call(check("A", "TAG")));
        assertCode(1, client.call(check("x", "XPATH")));
        assertCode(23, client.call(check("a = " + "1".repeat(20_000), "SQL92")));
    }

    private static RemotingCommand check(String expression, String type) {
        return RemotingCommand.request(RequestCode.CHECK_CLIENT_CONFIG)
                .withBody(
                        new CheckClientConfig(
                                        "c", "G", SubscriptionData.of("T", expression, type, 1))
                                .encode());
    }
}
