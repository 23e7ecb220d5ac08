package io.waystation.simulation.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.unboundid.ldap.listener.InMemoryDirectoryServer;
import com.unboundid.ldap.listener.InMemoryDirectoryServerConfig;
import com.unboundid.ldap.listener.InMemoryListenerConfig;
import com.unboundid.ldap.listener.interceptor.InMemoryInterceptedSearchRequest;
import com.unboundid.ldap.listener.interceptor.InMemoryOperationInterceptor;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.SearchRequest;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.auth.RoleMapping;
import io.waystation.management.core.auth.Session;
import io.waystation.management.core.outbound.OutboundRequest;
import io.waystation.management.security.directory.DirectorySettings;
import io.waystation.management.security.directory.DirectorySettings.Kind;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Signs in through a mock of a global catalog, because Samba serves only one domain. */
final class GlobalCatalogTest {
    private static final String ROOT = "DC=example,DC=test";
    private static final String EMEA = "DC=EMEA," + ROOT;
    private static final String ASIA = "DC=asia," + ROOT;
    private static final String OPERATORS = "CN=ops," + ROOT;
    private static final String VIEWERS = "CN=staff," + ROOT;
    private static final String PASSWORD = "User-password-1";

    private InMemoryDirectoryServer catalog;
    private SignInFixture node;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        TlsIdentity key =
                new CertificateIssuer(directory).selfSigned("catalog", List.of("127.0.0.1"), 1);
        InMemoryDirectoryServerConfig config = new InMemoryDirectoryServerConfig(ROOT);
        config.setSchema(null);
        config.addInMemoryOperationInterceptor(new DirectMembership());
        config.setListenerConfigs(
                InMemoryListenerConfig.createLDAPSConfig(
                        "catalog",
                        InetAddress.getLoopbackAddress(),
                        0,
                        TlsContexts.create(() -> Optional.of(key), key::chain)
                                .getServerSocketFactory(),
                        null));
        catalog = new InMemoryDirectoryServer(config);
        catalog.startListening();
        for (String domain : List.of(ROOT, EMEA, ASIA)) {
            catalog.add("dn: " + domain, "objectClass: domain");
        }
        node = new SignInFixture(directory);
        trustForCompany(Pem.of(key.chain()));
        node.ldap.save(
                null,
                new DirectorySettings(
                        true,
                        Kind.ACTIVE_DIRECTORY,
                        List.of("ldaps://127.0.0.1:" + catalog.getListenPort()),
                        "",
                        "",
                        "",
                        ROOT,
                        "",
                        "",
                        ROOT,
                        new RoleMapping(List.of(), List.of(OPERATORS), List.of(VIEWERS), Map.of()),
                        10_000));
    }

    @AfterEach
    void stop() {
        node.close();
        catalog.shutDown(true);
    }

    @Test
    void namesakesInOtherDomainsKeepTheirOwnNamesAndSessions() throws Exception {
        addLee("ann", EMEA, OPERATORS);
        Session ann = node.signIn("lee", PASSWORD);
        addLee("bo", ASIA, VIEWERS);
        addLee("cy", ROOT, VIEWERS);
        Session bo = node.signIn("bo@example.test", PASSWORD);
        Session cy = node.signIn("cy@example.test", PASSWORD);

        node.advance(Duration.ofMinutes(1));
        assertEquals(Grant.of(Role.OPERATOR), node.guard.grant(ann));
        assertEquals(Grant.of(Role.VIEWER), node.guard.grant(bo));
        assertEquals(Grant.of(Role.VIEWER), node.guard.grant(cy));
        assertEquals(
                List.of("ldap:lee@emea.example.test", "ldap:lee@asia.example.test", "ldap:lee"),
                List.of(ann.who(), bo.who(), cy.who()));
        assertEquals(ann.who(), node.signIn("Lee@EMEA.example.test", PASSWORD).who());
        assertEquals(cy.who(), node.signIn("lee@example.test", PASSWORD).who());
        assertEquals(Reason.WRONG_SECRET, node.refusal("lee", PASSWORD));
        assertEquals(Reason.WRONG_SECRET, node.refusal("lee@other.test", PASSWORD));

        catalog.delete("CN=ann," + EMEA);
        addLee("ann", EMEA, OPERATORS);
        node.advance(Duration.ofMinutes(1));
        assertTrue(node.hasEnded(ann));
        assertEquals(Grant.of(Role.VIEWER), node.guard.grant(bo));
    }

    @Test
    void usersWhoWouldShareANameAreRefused() throws Exception {
        addLee("ann", EMEA, OPERATORS);
        addLee("bo", EMEA, VIEWERS);
        assertEquals(Reason.WRONG_SECRET, node.refusal("ann@example.test", PASSWORD));
    }

    @Test
    void aDirectoryWithoutACaOfItsOwnNeedsOneOfTheCompany() throws Exception {
        catalog.add("dn: " + OPERATORS, "objectClass: group");
        catalog.add("dn: " + VIEWERS, "objectClass: group");
        assertTrue(node.ldap.test(null, "", "").passed());
        trustForCompany("");
        String report = node.ldap.test(null, "", "").toString();
        assertTrue(report.contains("Outbound connections"), report);
        assertEquals(Reason.FAILED, node.refusal("lee", PASSWORD));
    }

    private void trustForCompany(String pem) {
        node.outbound.change(new OutboundRequest("", "", "", "", pem));
    }

    private void addLee(String firstName, String domain, String group) throws Exception {
        catalog.add(
                "dn: CN=" + firstName + "," + domain,
                "objectClass: user",
                "objectCategory: person",
                "objectGUID: " + UUID.randomUUID(),
                "sAMAccountName: lee",
                "userPrincipalName: " + firstName + "@example.test",
                "userPassword: " + PASSWORD,
                "memberOf: " + group);
    }

    /** Evaluates Active Directory's matching rule for nested groups, without the nesting. */
    private static final class DirectMembership extends InMemoryOperationInterceptor {
        @Override
        public void processSearchRequest(InMemoryInterceptedSearchRequest search) {
            SearchRequest request = search.getRequest().duplicate();
            Filter filter = request.getFilter();
            if (filter.getMatchingRuleID() != null) {
                request.setFilter(
                        Filter.createEqualityFilter(
                                filter.getAttributeName(), filter.getAssertionValue()));
                search.setRequest(request);
            }
        }
    }
}
