package io.waystation.bridge.activemq;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

/** Tests the translation of composite destinations and virtual topics. */
final class VirtualDestinationsTest {
    @Test
    void theDefaultVirtualTopicsExistOnlyWithoutInterceptors() {
        assertEquals(
                List.of(
                        "[activemq.VirtualTopic.>, topic://VirtualTopic.>,"
                                + " [queue://Consumer.*.{name}], copy]"),
                routes(Samples.broker("")));
        assertEquals(List.of(), routes(read("")));
        assertEquals(
                List.of(), routes(Samples.read("a.xml", "<broker useVirtualTopics='false'/>")));
    }

    @Test
    void eachSelectorBecomesARoute() {
        Installation read =
                read(
                        """
                        <virtualTopic name="Events.>" prefix="VTC.*." selectorAware="true"/>
                        <compositeQueue name="IN"><forwardTo>
                          <filteredDestination selector="region = 'EU'" queue="EU"/>
                          <filteredDestination selector="amount > 9" topic="LARGE"/>
                        </forwardTo></compositeQueue>
                        <compositeTopic name="IN" forwardOnly="false"><forwardTo>
                          <queue physicalName="AUDIT"/><topic physicalName="COPY"/>
                        </forwardTo></compositeTopic>
                        <compositeQueue name="REST" forwardOnly="false" sendWhenNotMatched="true">
                          <forwardTo><filteredDestination selector="a = 1" queue="A"/></forwardTo>
                        </compositeQueue>
                        """);
        assertEquals(
                List.of(
                        "[activemq.Events.>-selectorAware, topic://Events.>,"
                                + " [queue://VTC.*.{name}], copy]",
                        "[activemq.IN, queue://IN, [queue://EU], forward, region = 'EU']",
                        "[activemq.IN-2, queue://IN, [topic://LARGE], forward, amount > 9]",
                        "[activemq.REST, queue://REST, [queue://A], forward, a = 1]",
                        "[activemq.IN-3, topic://IN, [queue://AUDIT, topic://COPY], copy]"),
                routes(read));
        assertEquals(
                List.of(
                        "2 DIFFERENT ACTIVEMQ_SELECTOR_AWARE",
                        "3 DIFFERENT ACTIVEMQ_UNMATCHED",
                        "7 TAKEN_OVER ACTIVEMQ_ROUTES",
                        "10 TAKEN_OVER ACTIVEMQ_ROUTES"),
                Samples.summary(read).stream().filter(row -> !row.startsWith("1 ")).toList());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "<filteredDestination selector='${unknown}' queue='B'/>",
                "<filteredDestination selector=\"XPATH '//a'\" queue='B'/>",
                "<filteredDestination queue='B'><property name='selector' value='a ="
                        + " 1'/></filteredDestination>",
                "<filteredDestination selector=\"REGEX('^a', b)\" queue='B'/>",
                "<ref bean='other'/>",
                "<queue physicalName='B.*'/>",
                "<queue physicalName='IN'/>"
            })
    void aCompositeIsImportedWholeOrNotAtAll(String target) {
        Installation read =
                read(
                        "<compositeQueue name='IN'><forwardTo><queue physicalName='A'/>%s</forwardTo></compositeQueue>"
                                .formatted(target));
        assertEquals(List.of(), routes(read));
        assertTrue(Samples.summary(read).getLast().startsWith("2 UNSUPPORTED"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"prefix='${unknown}'", "prefix='Consumer-*-'", "name='${unknown}'"})
    void aVirtualTopicWhoseQueuesAreUnknownFeedsNone(String attribute) {
        Installation read = read("<virtualTopic " + attribute + "/>");
        assertEquals(List.of(), routes(read));
        assertTrue(Samples.summary(read).getLast().startsWith("2 UNSUPPORTED"));
    }

    private static List<String> routes(Installation installation) {
        return InstallationTest.section(installation, "jmsRoutes");
    }

    private static Installation read(String destinations) {
        return Samples.broker(
                """
                <destinationInterceptors><virtualDestinationInterceptor><virtualDestinations>
                %s</virtualDestinations></virtualDestinationInterceptor></destinationInterceptors>
                """
                        .formatted(destinations));
    }
}
