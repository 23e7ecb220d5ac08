package io.waystation.bridge.activemq;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.security.acl.ClientUser;
import io.waystation.wire.jms.DestinationPattern;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/** Tests that users get the permissions that they have in ActiveMQ, and never more. */
final class SecurityTest {
    private static final String PLUGINS =
            """
            <plugins>
              <simpleAuthenticationPlugin><users>
                <authenticationUser username="u" password="a password" groups="%s"/>
              </users></simpleAuthenticationPlugin>
              <authorizationPlugin><map><authorizationMap>%s</authorizationMap></map></authorizationPlugin>
            </plugins>
            """;

    @Test
    void readsTheFilesOfTheLoginModule() {
        Installation shop = Samples.read(Samples.shop());
        assertEquals(
                Map.of("shop", "shop-password", "billing", "", "intern", "intern-password"),
                Samples.secretKeys(shop));
        assertEquals(
                List.of(
                        "[billing, {>=DENY, ORDERS.>=SUB}, {>=DENY}]",
                        // The space before its name keeps this user out of the group.
                        "[intern, {>=DENY}, {>=DENY}]",
                        "[shop, {*.REPLIES.*=SUB, >=DENY, ORDERS.>=PUB, ORDERS.REPLIES.*=PUB|SUB},"
                                + " {>=DENY}]"),
                InstallationTest.section(shop, "permissions"));
        assertTrue(shop.items().toString().contains("' intern' is no user"));
    }

    @Test
    void aUserHasExactlyTheSumOfTheEntriesThatMatch() {
        Random random = new Random(1);
        List<String> names = words(List.of("A", "B", "C"), 4);
        List<String> patterns = new ArrayList<>(words(List.of("A", "B", "*"), 3));
        List.copyOf(patterns).forEach(each -> patterns.add(each.replaceFirst("[^.]$", ">")));
        for (int run = 0; run < 100; run++) {
            Map<String, List<DestinationPattern>> granted =
                    Map.of("read", new ArrayList<>(), "write", new ArrayList<>());
            StringBuilder entries = new StringBuilder();
            for (int i = 0; i < 8; i++) {
                String pattern = patterns.get(random.nextInt(patterns.size()));
                String right = random.nextBoolean() ? "read" : "write";
                String kind = random.nextInt(4) > 0 ? "queue" : "topic";
                String group = List.of("g", "*", "other").get(random.nextInt(3));
                entries.append(
                        "<authorizationEntry %s='%s' %s='%s'/>"
                                .formatted(kind, pattern, right, group));
                if (kind.equals("queue") && !group.equals("other")) {
                    granted.get(right).add(DestinationPattern.parse(pattern));
                }
            }
            Map<String, String> rules =
                    withEntries("g", entries.toString()).users().getFirst().user().queues();
            List<DestinationPattern> sorted =
                    rules.keySet().stream().map(DestinationPattern::parse).sorted().toList();
            for (String name : names) {
                String permission =
                        rules.get(
                                sorted.stream()
                                        .filter(each -> each.matches(name))
                                        .findFirst()
                                        .orElseThrow()
                                        .text());
                granted.forEach((right, all) ->
                        assertEquals(
                                all.stream().anyMatch(each -> each.matches(name)),
                                permission.contains(right.equals("read") ? "SUB" : "PUB"),
                                () -> right + " " + name + " " + entries));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    g      | queue='A' read='g' groupClass='other.Principal'
                    g      | queue='A' read='${readers:g}'
                    g      | queue='A' topic='A' read='g'
                    g      | queue='A*' read='g'
                    g      | queue='A.>.B' read='g'
                    g      | queue='A=PUB' read='g'
                    g      | tempQueue='true' read='g'
                    g      | queue='A' read='u'
                    g      | queue='>' admin='g'
                    ""     | queue='A' read='*'
                    ${its} | queue='A' read='${its}'
                    """)
    void aDoubtfulEntryGrantsNothing(String groups, String attributes) {
        assertEquals(
                new ClientUser(
                        "u", false, Map.of(), Map.of(), Map.of(">", "DENY"), Map.of(">", "DENY")),
                withEntries(groups, "<authorizationEntry " + attributes + "/>")
                        .users()
                        .getFirst()
                        .user());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '\'',
            textBlock =
                    """
                    activemq.xml | <plugins>           | <plugins><bean class="shop.Filter"/>
                    activemq.xml | <plugins>           | <plugins><wildcardAuthorizationPlugin/>
                    activemq.xml | <plugins>           | <plugins><simpleAuthenticationPlugin/>
                    activemq.xml | <plugins>           | <messageAuthorizationPolicy/><plugins>
                    activemq.xml | brokerName="shop"   | messageAuthorizationPolicy="#filter"
                    activemq.xml | authorizationMap>   | cachedLDAPAuthorizationMap>
                    activemq.xml | <authorizationMap>  | <authorizationMap groupClass="other.Principal">
                    activemq.xml | configuration="shop"| configuration="other"
                    login.config | reload=true         | org.apache.activemq.jaas.properties.clientid=ids
                    login.config | properties";        | properties"; shop.SecondFactor required;
                    login.config | PropertiesLogin     | LDAPLogin
                    login.config | "groups.properties" | "absent.properties"
                    """)
    void anUnknownRestrictionImportsNoUser(String file, String text, String replacement) {
        Installation read = Samples.read(Samples.shop(file, text, replacement));
        assertEquals(List.of(), read.users());
        assertTrue(read.isRestricted());
        assertTrue(Samples.summary(read).stream().anyMatch(row -> row.endsWith("NO_USERS")));
        assertFalse(Samples.summary(read).contains("37 TAKEN_OVER"));
    }

    @Test
    void aRightThatWaystationCannotWithholdIsARisk() {
        assertEquals(
                List.of("ACTIVEMQ_CREATES"),
                Samples.risks(
                        withEntries(
                                "g",
                                "<authorizationEntry queue='A.>' write='g'/><authorizationEntry"
                                        + " queue='A.*' admin='g'/>")));
        String temporary =
                """
                <tempDestinationAuthorizationEntry>
                  <tempDestinationAuthorizationEntry read='g' write='g,h' admin='g,h'/>
                </tempDestinationAuthorizationEntry>
                """;
        assertEquals(List.of(), Samples.risks(Samples.broker(PLUGINS.formatted("g", temporary))));
        assertEquals(
                List.of("ACTIVEMQ_TEMPORARY"),
                Samples.risks(Samples.broker(PLUGINS.formatted("h", temporary))));
    }

    @Test
    void anExistingUserGainsNothing() {
        ClientUser other = new ClientUser("shop", false, Map.of(), Map.of());
        Installation read =
                Installation.read(Samples.shop(), List.of(other), Samples::checkSelector);
        assertEquals(Set.of("billing", "intern"), Samples.secretKeys(read).keySet());
        assertFalse(read.definitions().contains("accessKey: shop"));
    }

    @Test
    void onlyAKnownPasswordBecomesASecretKey() {
        String xml =
                """
                <beans>
                  <property-placeholder location="file:a.properties, classpath:b.properties"/>
                  <broker><plugins><simpleAuthenticationPlugin><users>
                    <authenticationUser username="plain" password="${plain}"/>
                    <authenticationUser username="encrypted" password="x${encrypted}"/>
                    <authenticationUser username="inline" password="ENC(abcdefgh)"/>
                    <authenticationUser username="default" password="${secret:change-me}"/>
                    <authenticationUser username="computed" password="#{systemEnvironment.A}"/>
                  </users></simpleAuthenticationPlugin></plugins></broker>
                </beans>
                """;
        String first = "plain=the default\nencrypted=ENC(abcdefgh)";
        assertEquals(
                Map.of(
                        "plain",
                        "the real one",
                        "encrypted",
                        "",
                        "inline",
                        "",
                        "default",
                        "",
                        "computed",
                        ""),
                Samples.secretKeys(
                        Samples.read(
                                "activemq.xml",
                                xml,
                                "a.properties",
                                first,
                                "b.properties",
                                "plain=the real one")));
        assertEquals(
                "",
                Samples.secretKeys(Samples.read("activemq.xml", xml, "a.properties", first))
                        .get("plain"));
    }

    private static Installation withEntries(String groups, String entries) {
        return Samples.broker(
                PLUGINS.formatted(
                        groups, "<authorizationEntries>" + entries + "</authorizationEntries>"));
    }

    /** Returns all names of up to {@code length} of these segments. */
    private static List<String> words(List<String> segments, int length) {
        List<String> all = new ArrayList<>(segments);
        if (length > 1) {
            for (String rest : words(segments, length - 1)) {
                segments.forEach(first -> all.add(first + "." + rest));
            }
        }
        return all;
    }
}
