package io.waystation.management.core.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.Resource;
import io.waystation.management.Role;
import io.waystation.management.cluster.Nodes;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.quarantine.Quarantines;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tests what limited roles permit, and how they are stored. */
final class LimitedRolesTest {
    private static final LimitedRole ORDERS =
            new LimitedRole(
                    "orders",
                    Role.OPERATOR,
                    false,
                    List.of("orders-*", "R*"),
                    List.of("shop"),
                    false);
    private static final Grant TEAM = new Grant(null, List.of("orders"));
    private static final Resource OWN = Resource.topic("orders-eu");
    private static final Resource FOREIGN = Resource.topic("pay");
    private static final Change READ = new Change("pay", "", "key=k");

    private final AtomicLong nowMs = new AtomicLong();
    private final NodeMetadata metadata;
    private final AuditStore audit;
    private final Accounts accounts;
    private final ActionGuard guard;
    private final LimitedRoles roles;

    LimitedRolesTest(@TempDir Path directory) {
        InstantSource clock = () -> Instant.ofEpochMilli(nowMs.get());
        metadata = NodeMetadata.standalone(directory);
        audit = new AuditStore(metadata.database(), "n1", () -> 100);
        accounts = new Accounts(metadata.store(), new Passwords(10), clock);
        SessionRegistry sessions = new SessionRegistry(clock);
        guard = new ActionGuard(audit, accounts, sessions, clock);
        roles =
                new LimitedRoles(
                        as(Grant.of(Role.ADMINISTRATOR)),
                        metadata.store(),
                        new ExternalUsers(List.of(), guard, sessions));
        roles.save(null, ORDERS);
    }

    @AfterEach
    void close() {
        metadata.close();
    }

    @Test
    void derivedTopicsFollowTheirGroupAndSharedOnesMatchNoPattern() {
        List<String> own =
                List.of("orders-", "orders-eu", "%DLQ%shop", "%RETRY%shop", "%RETRY%shop+pay");
        List<String> others =
                List.of(
                        "orders",
                        "Orders-eu",
                        "shop",
                        "%DLQ%shop2",
                        "%DLQ%orders-eu",
                        "%RETRY%pay+orders-eu",
                        "RMQ_SYS_TRACE_TOPIC",
                        "RMQ_SYS_TRANS_HALF_TOPIC");
        assertEquals(
                own,
                as(TEAM).list(
                                Topics.SEE_TOPICS,
                                Resource::topic,
                                () -> Stream.concat(own.stream(), others.stream()).toList()));
    }

    @Test
    void noPatternCoversTheGroupThatMarksAllDeadLetters() {
        roles.put("web", Role.OPERATOR, false, List.of(), List.of("w*"), false);
        ActionContext web = as(new Grant(null, List.of("web")));
        assertRefused(
                "whole cluster",
                () ->
                        web.on(Resource.group(Cluster.CONSOLE_GROUP))
                                .require(ConsumerGroups.DELETE_GROUP));
    }

    @Test
    void bothTheActionAndTheCallMustDeclareTheirNames() {
        as(TEAM).on(OWN).require(Topics.DELETE_TOPIC);
        assertRefused("whole cluster", () -> as(TEAM).require(Topics.SEE_TOPICS));
        assertRefused("whole cluster", () -> as(TEAM).on(OWN).require(Nodes.SEE_NODES));
        assertRefused("whole cluster", () -> as(TEAM).filtered().require(Nodes.SEE_NODES));
        assertRefused(
                "name pay",
                () ->
                        as(TEAM).on(FOREIGN)
                                .list(Topics.SEE_TOPICS, Resource::topic, List::<String>of));
        assertRefused("name pay", () -> as(TEAM).on(OWN, FOREIGN).require(Topics.SEE_TOPICS));
        assertRefused(
                "role VIEWER",
                () ->
                        as(new Grant(null, List.of("deleted")))
                                .filtered()
                                .require(Topics.SEE_TOPICS));
    }

    @Test
    void eachRoleAppliesOnlyToItsOwnNames() {
        roles.put("pay", Role.VIEWER, false, List.of("pay"), List.of(), true);
        ActionContext both = as(new Grant(null, List.of("orders", "pay")));
        assertRefused("name pay", () -> both.on(FOREIGN).require(Topics.DELETE_TOPIC));
        assertTrue(both.bodies(FOREIGN, READ).test(FOREIGN));
        assertFalse(both.bodies(FOREIGN, READ).test(OWN));
        assertFalse(both.bodies(OWN, READ).test(FOREIGN));
    }

    @Test
    void anOperatorOfTheWholeClusterCanLackTheBodies() {
        roles.put("platform", Role.OPERATOR, true, List.of(), List.of(), false);
        ActionContext platform = as(new Grant(null, List.of("platform")));
        platform.require(Nodes.RESTART_NODE);
        assertFalse(platform.bodies(OWN, READ).test(OWN));
        assertRefused("message bodies", () -> platform.require(Quarantines.EXPORT_QUARANTINE));
    }

    @Test
    void aViewerKeepsTheBodiesAndARepeatedReadIsAuditedOnceAMinute() {
        long before = audit.last(audit.own()).orElseThrow().number();
        for (long atMs : List.of(0L, BodyAudit.REPEAT_MS - 1, BodyAudit.REPEAT_MS)) {
            nowMs.set(atMs);
            assertTrue(as(Grant.of(Role.VIEWER)).bodies(FOREIGN, READ).test(FOREIGN));
        }
        assertEquals(before + 2, audit.last(audit.own()).orElseThrow().number());
    }

    @Test
    void limitedHoldersAreStoredWhereEarlierReleasesDoNotLook() {
        String hash = accounts.add("ann", Grant.of(Role.VIEWER), "a long password").passwordHash();
        accounts.changeRole(accounts.list().getFirst(), TEAM);
        new ApiTokenStore(metadata.store())
                .create(ApiToken.of("ci", new Grant(Role.VIEWER, List.of("orders")), "ada", 7));
        assertEquals(
                """
                limited-account.ann=NONE+orders HASH 0 0 3
                limited-role.orders={"name":"orders","level":"OPERATOR","wholeCluster":false,\
                "topics":["orders-*","R*"],"groups":["shop"],"readsBodies":false}
                limited-token.HASH=ci VIEWER+orders ada 7
                """,
                metadata.store().current().values().entrySet().stream()
                        .map(entry -> entry + "\n")
                        .sorted()
                        .collect(Collectors.joining())
                        .replace(hash, "HASH")
                        .replaceAll("[0-9a-f]{64}", "HASH"));
        assertRefused("ann; token:ci", () -> roles.delete("orders"));

        accounts.resetPassword("ann", "another password", _ -> {});
        assertEquals(TEAM, accounts.signIn("ann", "another password").grant());
        accounts.changeRole(accounts.list().getFirst(), Grant.of(Role.OPERATOR));
        assertEquals(Grant.of(Role.OPERATOR), accounts.find("ann").orElseThrow().grant());
    }

    @Test
    void groupsAreMappedInAFieldOfTheirOwn() {
        RoleMapping mapping =
                new RoleMapping(null, null, List.of("staff"), Map.of("orders", List.of("team")));
        assertEquals(
                "{'administrators':[],'operators':[],'viewers':['staff'],'limited':{'orders':['team']}}",
                JsonMappers.LENIENT.valueToTree(mapping).toString().replace('"', '\''));
        assertEquals(Optional.of(TEAM), mapping.grantOf("team"::equals));
        assertEquals(
                Optional.of(new Grant(Role.VIEWER, List.of("orders"))), mapping.grantOf(_ -> true));
    }

    @Test
    void concurrentChangesOfARoleKeepWhatBothPermit() {
        LimitedRole other =
                new LimitedRole(
                        "orders",
                        Role.VIEWER,
                        false,
                        List.of("orders-eu*", "R", "pay"),
                        List.of("*"),
                        true);
        assertEquals(
                new LimitedRole(
                                "orders",
                                Role.VIEWER,
                                false,
                                List.of("orders-eu*", "R"),
                                List.of("shop"),
                                false)
                        .text(),
                new AccountMergeRules()
                        .resolve("limited-role.orders", ORDERS.text(), other.text()));
    }

    @Test
    void refusesBadRoles() {
        for (String pattern : List.of("", "a*b", "A.>", "a,b", "%DLQ%shop", "x".repeat(256))) {
            assertRefused(
                    "The pattern",
                    () -> roles.put("a", Role.VIEWER, false, List.of(pattern), List.of(), false));
        }
        assertRefused(
                "role name",
                () -> roles.put("viewer", Role.VIEWER, true, List.of(), List.of(), false));
        assertRefused(
                "The level",
                () -> roles.put("a", Role.ADMINISTRATOR, true, List.of(), List.of(), false));
        assertRefused(
                "either", () -> roles.put("a", Role.VIEWER, true, List.of("a"), List.of(), false));
        assertRefused("already in use", () -> roles.save(null, ORDERS));
        assertRefused(
                "does not exist",
                () -> accounts.add("ann", new Grant(null, List.of("typo")), "a long password"));
    }

    private ActionContext as(Grant grant) {
        return new SessionContext(Session.delegated("ann", grant, "test", nowMs.get()), guard);
    }

    private static void assertRefused(String expected, Executable call) {
        String message = String.valueOf(assertThrows(ManagementException.class, call).getMessage());
        assertTrue(message.contains(expected), message);
    }
}
