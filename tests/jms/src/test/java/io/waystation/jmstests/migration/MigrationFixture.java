package io.waystation.jmstests.migration;

import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.jmstests.JmsFixture;
import io.waystation.jmstests.Peer;
import io.waystation.system.drill.TestCluster;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsSetting;

import java.util.Map;
import java.util.Optional;

import javax.jms.ConnectionFactory;
import javax.jms.XAConnectionFactory;

/**
 * The base class of tests of what applications rely on beyond the specification. They use only the
 * JMS API, so that they also run against a {@link Peer} with its default settings.
 */
abstract class MigrationFixture extends JmsFixture {
    /** Returns the options of Waystation's URL, joined by {@code &}. */
    protected String options() {
        return "";
    }

    /** Returns the options of a peer's URL, in that peer's syntax. */
    protected String options(Peer peer) {
        return "";
    }

    @Override
    protected ConnectionFactory createFactory() throws Exception {
        Optional<Peer> peer = Peer.selected();
        return peer.isPresent() ? peer.get().factory(options(peer.get())) : factoryWith(options());
    }

    final XAConnectionFactory xaFactory() throws Exception {
        Optional<Peer> peer = Peer.selected();
        return peer.isPresent() ? peer.get().xaFactory() : factoryWith(options());
    }

    /** Sets a policy for this test's destinations, unless it runs on a peer. */
    final void configure(JmsSetting setting, Object value) {
        configure(name + ".>", setting, value);
    }

    final void configure(String pattern, JmsSetting setting, Object value) {
        if (Peer.selected().isPresent()) {
            return;
        }
        Map<String, Object> policy = Map.of("pattern", pattern, setting.key(), value);
        try (Waystation client =
                Waystation.connect(
                        ClientOptions.of(TestCluster.shared().cluster().nameServers()))) {
            client.admin()
                    .jms(JmsCommand.PUT_POLICY, new JmsFields().with(JmsField.PROPERTIES, policy));
        }
    }

    /** Skips the rest of the test on a peer that is known to behave differently. */
    static void peerDiffers(Peer peer, String difference) {
        assumeFalse(peer.isSelected(), peer + " " + difference);
    }

    /** Skips the rest of the test on every peer. */
    static void waystationOnly(String reason) {
        assumeTrue(Peer.selected().isEmpty(), reason);
    }
}
