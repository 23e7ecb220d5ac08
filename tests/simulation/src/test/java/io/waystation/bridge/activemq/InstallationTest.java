package io.waystation.bridge.activemq;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ManagementException;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Tests the reading of the files, the policies and the connectors. */
final class InstallationTest {
    private final Installation shop = Samples.read(Samples.shop());

    @Test
    void reportsEachElementAtItsFirstLine() {
        assertEquals(
                List.of(
                        "4 TAKEN_OVER",
                        "7 TAKEN_OVER ACTIVEMQ_DEFAULTS",
                        "7 DIFFERENT ACTIVEMQ_DEAD_LETTERS",
                        "7 TAKEN_OVER ACTIVEMQ_ROUTES",
                        "7 DIFFERENT ACTIVEMQ_NOT_NEEDED",
                        "10 TAKEN_OVER",
                        "11 TAKEN_OVER",
                        "16 TAKEN_OVER",
                        "22 TAKEN_OVER",
                        "23 DIFFERENT ACTIVEMQ_PENDING_LIMIT",
                        "23 UNSUPPORTED ACTIVEMQ_NO_EFFECT",
                        "32 TAKEN_OVER",
                        "37 TAKEN_OVER",
                        "38 TAKEN_OVER",
                        "39 DIFFERENT ACTIVEMQ_ADVISORIES",
                        "45 DIFFERENT ACTIVEMQ_STORE",
                        "46 UNSUPPORTED ACTIVEMQ_ELEMENT",
                        "48 DIFFERENT ACTIVEMQ_MANAGEMENT"),
                Samples.summary(shop));
        assertEquals(List.of(), shop.risks());
        assertFalse((shop.items() + shop.definitions()).contains("-password"));
    }

    @Test
    void aPolicyInheritsNothingFromAWiderEntry() {
        assertEquals(
                List.of(
                        "[queue://ORDERS.>, priority, DLQ.{name}, , discard, 0, 0, 0]",
                        "[queue://ORDERS.REPLIES.*, arrival, ActiveMQ.DLQ, ActiveMQ.DLQ, discard,"
                                + " 86400000, 0, 30000]",
                        "[topic://>, arrival, ActiveMQ.DLQ, ActiveMQ.DLQ, discard, 86400000, 0, 0,"
                                + " dropOldest, 604800000]",
                        "[queue://>, arrival, ActiveMQ.DLQ, ActiveMQ.DLQ, discard, 86400000, 0,"
                                + " 0]"),
                section(shop, "jmsPolicies"));
        assertEquals(List.of("[ORDERS.IN]"), section(shop, "jmsQueues"));
        assertEquals(List.of("[PRICES.EU]", "[PRICES.Zürich]"), section(shop, "jmsTopics"));
    }

    @Test
    void theDefaultEntryAppliesWhereNoOtherDoes() {
        Installation read =
                Samples.broker(
                        """
                        <systemUsage><systemUsage sendFailIfNoSpaceAfterTimeout="3000"/></systemUsage>
                        <destinationPolicy><policyMap>
                          <defaultEntry><policyEntry prioritizedMessages="yes"><deadLetterStrategy>
                            <individualDeadLetterStrategy processNonPersistent="true"/>
                          </deadLetterStrategy></policyEntry></defaultEntry>
                          <policyEntries><policyEntry queue=">"><deadLetterStrategy><sharedDeadLetterStrategy>
                            <deadLetterQueue><queue physicalName="DEAD"/></deadLetterQueue>
                          </sharedDeadLetterStrategy></deadLetterStrategy></policyEntry></policyEntries>
                        </policyMap></destinationPolicy>
                        """);
        assertEquals(
                List.of(
                        "[queue://>, arrival, DEAD, DEAD, discard, 3000, 0, 0]",
                        "[topic://>, priority, ActiveMQ.DLQ.Topic.{name},"
                                + " ActiveMQ.DLQ.Topic.{name}, keep, 3000, 0, 0, refuse, 0]"),
                section(read, "jmsPolicies"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    queue='*.IN'                       | DIFFERENT ACTIVEMQ_POLICY_OVERLAP
                    queue='A.>'                        | DIFFERENT ACTIVEMQ_POLICY_OVERLAP
                    queue='B*'                         | UNSUPPORTED ACTIVEMQ_NAME
                    queue='B.>.C'                      | UNSUPPORTED ACTIVEMQ_NAME
                    queue='B.#'                        | UNSUPPORTED JMS_POLICY_NOT_SAVED
                    queue='${unknown}'                 | UNSUPPORTED ACTIVEMQ_VALUE
                    queue='B' prioritizedMessages='ja' | UNSUPPORTED ACTIVEMQ_VALUE
                    tempQueue='true'                   | UNSUPPORTED ACTIVEMQ_QUEUE_OR_TOPIC
                    """)
    void reportsAPolicyEntryThatItCannotReproduce(String attributes, String outcome) {
        String entries = "<policyEntry queue='A.>'/>\n<policyEntry " + attributes + "/>";
        Installation read =
                Samples.broker(
                        "<destinationPolicy><policyMap><policyEntries>%s</policyEntries></policyMap></destinationPolicy>"
                                .formatted(entries));
        assertEquals("2 " + outcome, Samples.summary(read).getLast());
    }

    @Test
    void connectorsSelectPluginsAndPorts() {
        Installation read =
                Samples.broker(
                        """
                        <transportConnectors>
                          <transportConnector uri="nio://0.0.0.0:61616"/>
                          <transportConnector uri="ssl://${host}:61617?transport.keyStorePassword=hidden"/>
                          <transportConnector uri="stomp+nio+ssl://[::]:${port}"/>
                          <transportConnector uri="mqtt://0.0.0.0:1883"/>
                        </transportConnectors>
                        """);
        assertEquals(List.of("protocol-openwire", "protocol-stomp"), read.plugins());
        assertEquals(
                List.of(
                        "2 TAKEN_OVER",
                        "3 UNSUPPORTED ACTIVEMQ_NO_EFFECT",
                        "3 DIFFERENT ACTIVEMQ_PORT",
                        "4 DIFFERENT ACTIVEMQ_PORT_UNKNOWN",
                        "5 UNSUPPORTED ACTIVEMQ_PROTOCOL"),
                Samples.summary(read).stream().filter(row -> !row.startsWith("1 ")).toList());
        assertTrue(read.items().toString().contains("add openwire@61616,openwire@61617 to"));
        assertFalse(read.items().toString().contains("hidden"));
        assertEquals(List.of(), read.risks());
    }

    @Test
    void webSocketConnectorsBecomePortsOfStomp() {
        Installation read =
                Samples.broker(
                        """
                        <transportConnectors>
                          <transportConnector uri="stomp://0.0.0.0:61613"/>
                          <transportConnector uri="ws://0.0.0.0:61614"/>
                          <transportConnector uri="wss://0.0.0.0:61619"/>
                        </transportConnectors>
                        """);
        assertEquals(List.of("protocol-stomp"), read.plugins());
        assertEquals(
                List.of(
                        "2 TAKEN_OVER",
                        "3 DIFFERENT ACTIVEMQ_WEBSOCKET",
                        "3 DIFFERENT ACTIVEMQ_PORT",
                        "4 DIFFERENT ACTIVEMQ_WEBSOCKET",
                        "4 DIFFERENT ACTIVEMQ_PORT"),
                Samples.summary(read).stream().filter(row -> !row.startsWith("1 ")).toList());
        assertTrue(read.items().toString().contains("add stomp@61613,stomp@61614,stomp@61619 to"));
    }

    @ParameterizedTest
    @CsvSource({
        "tcp://127.0.0.1:61616, ACTIVEMQ_CONNECTOR_LOCAL",
        "amqp+ssl://0.0.0.0:5671?needClientAuth=true, ACTIVEMQ_CONNECTOR_LIMITS"
    })
    void aConnectorThatAdmitsFewerClientsIsARisk(String uri, String risk) {
        Installation read =
                Samples.broker(
                        "<transportConnectors><transportConnector uri='%s'/></transportConnectors>"
                                .formatted(uri));
        assertEquals(List.of(risk), Samples.risks(read));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "ISO-8859-1", "GBK"})
    void readsTheEncodingThatTheFileDeclares(String encoding) {
        Map<String, byte[]> files = Samples.shop("activemq.xml", "UTF-8", encoding);
        String text = new String(files.get("activemq.xml"), StandardCharsets.UTF_8);
        files.put("activemq.xml", text.replace("\n", "\r\n").getBytes(Charset.forName(encoding)));
        assertEquals(shop, Samples.read(files));
    }

    @Test
    void importsOnlyGivenFilesAndEachOnce(@TempDir Path directory) throws IOException {
        Path other = Files.writeString(directory.resolve("other.xml"), "<beans><broker/></beans>");
        Installation read =
                Samples.read(
                        "main.xml",
                        """
                        <beans><import resource="file:%s"/>
                        <import resource="${activemq.conf}/parts/broker.xml"/></beans>
                        """
                                .formatted(other),
                        "broker.xml",
                        """
                        <beans><import resource="main.xml"/>
                        <broker><destinations><queue physicalName="A"/></destinations></broker></beans>
                        """);
        assertEquals(
                List.of("1 UNSUPPORTED ACTIVEMQ_FILE_MISSING", "2 TAKEN_OVER"),
                Samples.summary(read));
        assertEquals(List.of("[A]"), section(read, "jmsQueues"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    <!DOCTYPE beans [<!ENTITY a 'b'>]><beans>&a;</beans> | line 2: The XML cannot be read: DOCTYPE
                    <beans><broker></beans>                              | line 2: The XML cannot be read
                    <beans password='a&hidden'/>                         | line 2: The XML cannot be read
                    <configuration><core/></configuration>               | has no <broker>
                    <beans><property-placeholder placeholderPrefix='@'/></beans> | default prefix
                    """)
    void refusesAFileThatItCannotRead(String content, String cause) {
        String message =
                assertThrows(ManagementException.class, () -> Samples.read("a.xml", "\n" + content))
                        .getMessage();
        assertTrue(message.contains(cause) && !message.contains("hidden"), message);
    }

    @Test
    void refusesPlaceholdersThatGrowWithoutEnd() {
        ManagementException refusal =
                assertThrows(
                        ManagementException.class,
                        () ->
                                Samples.read(
                                        "activemq.xml",
                                        "<beans><broker brokerName='${a}'/></beans>",
                                        "placeholders.properties",
                                        "a=" + "${a}".repeat(50)));
        assertTrue(refusal.getMessage().contains("4 MiB"));
    }

    /** Returns the values of each entry of a section. */
    static List<String> section(Installation installation, String key) {
        Map<String, List<Map<String, Object>>> file = new Yaml().load(installation.definitions());
        return file.getOrDefault(key, List.of()).stream()
                .map(entry -> entry.values().toString())
                .toList();
    }
}
