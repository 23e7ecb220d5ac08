package io.waystation.broker.remoting.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.waystation.broker.memory.StepEnvironment;
import io.waystation.broker.memory.StepExecutor;
import io.waystation.broker.node.BrokerFixture;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.wire.jms.JmsProtocol;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Set;

final class JmsHomeTest {
    private static final GroupName A = new GroupName("a");
    private static final GroupName B = new GroupName("b");
    private static final GroupName C = new GroupName("c");
    private static final Term TERM = Term.of(0, 0, 1);

    private final BrokerFixture.Routes routes = new BrokerFixture.Routes();
    private final StepEnvironment environment = new StepEnvironment();
    private final StepExecutor executor = environment.executor("groups", 100);

    @Test
    void theFirstOfThreeGroupsIsTheHome() {
        List<GroupName> groups = List.of(B, A, C);
        List<JmsHome> homes = groups.stream().map(group -> master(group, groups, false)).toList();
        assertEquals(
                List.of(true, false, false),
                homes.stream().map(home -> home.refusal() == null).toList());
        assertRouteLeadsTo(B);
    }

    @Test
    void reorderingDoesNotReplaceAHomeEvenWhileItIsDown() {
        JmsHome nowFirst = master(A, List.of(A, B), false);
        assertNotNull(nowFirst.refusal());
        assertNull(master(B, List.of(A, B), true).refusal());
        assertNotNull(nowFirst.refusal());
        assertRouteLeadsTo(B);
    }

    @Test
    void nodesThatDisagreeAboutTheOrderChooseOneHome() {
        JmsHome b = master(B, List.of(B, A), false);
        JmsHome a = master(A, List.of(A, B), false);
        assertRouteLeadsTo(A);
        assertNull(a.refusal());
        assertNotNull(b.refusal());
    }

    @Test
    void noGroupServesJmsBeforeTheHomeIsAgreed() {
        assertNotNull(master(A, List.of(), false).refusal());
    }

    private JmsHome master(GroupName group, List<GroupName> groups, boolean hasState) {
        JmsHome home = new JmsHome(group, () -> groups, routes, () -> hasState, executor);
        home.start(TERM);
        routes.publish(
                new BrokerRoute("C", group, new NodeId(group.value()), "", 0, "127.0.0.1:1", TERM));
        return home;
    }

    private void assertRouteLeadsTo(GroupName group) {
        environment.advanceMs(1_000);
        executor.run();
        assertEquals(Set.of(group), routes.queues(JmsProtocol.HOME_TOPIC).keySet());
    }
}
