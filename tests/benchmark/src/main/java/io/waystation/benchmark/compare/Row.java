package io.waystation.benchmark.compare;

import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.SendLoad;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One comparison of the {@link Table}.
 *
 * @param target the lowest acceptable ratio of our rate to the peer's
 */
record Row(Pairing servers, Client client, Mode mode, int bodyBytes, double target) {
    private static final int SMALL = 100;
    private static final int LARGE = 256 << 10;

    /** The servers of both sides, as arguments of {@code compare}. */
    enum Pairing {
        ARTEMIS("", "artemis"),
        BASELINE("", "baseline --client socket"),
        ROCKETMQ("", "rocketmq"),
        ARTEMIS_PAIR("--nodes 2", "artemis"),
        ROCKETMQ_PAIR("--nodes 2", "rocketmq"),
        ROCKETMQ_SECURED("--nodes 2 --tls --access-control", "rocketmq"),
        RABBITMQ("--nodes 3 --raft", "rabbitmq");

        private final String layout;
        private final String peer;

        Pairing(String layout, String peer) {
            this.layout = layout;
            this.peer = peer;
        }

        String ours() {
            return "waystation " + layout;
        }

        String theirs() {
            return peer + " " + layout;
        }
    }

    /** Returns the table. Rows with the same servers are adjacent, so that these start once. */
    static List<Row> all() {
        List<Row> rows = new ArrayList<>();
        addJmsClient(rows, Client.JMS);
        addJmsClient(rows, Client.OPENWIRE);
        addJmsClient(rows, Client.AMQP);
        new Section(rows, Pairing.ARTEMIS, Client.STOMP)
                .add(1.5, Mode.SYNC_16, Mode.CLIENT_ACK)
                .add(1.3, Mode.SYNC_1);
        new Section(rows, Pairing.BASELINE, Client.JMS).add(0.8, Mode.SYNC_1);
        new Section(rows, Pairing.ROCKETMQ, Client.ROCKETMQ)
                .add(1, Mode.PIPELINED, Mode.SYNC_16, Mode.SYNC_1, Mode.BATCH_32, Mode.CONSUME);
        new Section(rows, Pairing.ARTEMIS_PAIR, Client.JMS)
                .add(1, Mode.SYNC_16, Mode.BATCH_100)
                .add(1.3, Mode.SYNC_1)
                .add(2, Mode.AUTO_RECEIVE);
        new Section(rows, Pairing.ROCKETMQ_PAIR, Client.ROCKETMQ)
                .add(1, Mode.PIPELINED, Mode.SYNC_16, Mode.SYNC_1, Mode.CONSUME);
        new Section(rows, Pairing.ROCKETMQ_SECURED, Client.ROCKETMQ)
                .add(1.7, Mode.PIPELINED, Mode.SYNC_16, Mode.SYNC_1);
        new Section(rows, Pairing.RABBITMQ, Client.AMQP)
                .add(1, Mode.PIPELINED)
                .add(1.5, Mode.SYNC_16, Mode.AUTO_RECEIVE)
                .add(1.3, Mode.SYNC_1);
        return rows;
    }

    private static void addJmsClient(List<Row> rows, Client client) {
        boolean isOurs = client == Client.JMS;
        double senders = isOurs ? 1 : 1.5;
        double receivers = isOurs ? 2 : 1.5;
        new Section(rows, Pairing.ARTEMIS, client)
                .add(senders, Mode.SYNC_16)
                .add(isOurs ? 1.5 : 1.3, Mode.SYNC_1)
                .add(1, Mode.BATCH_100)
                .add(receivers, Mode.AUTO_RECEIVE, Mode.AUTO_8, Mode.CLIENT_ACK, Mode.SELECTORS)
                .add(isOurs ? 2 : 1, Mode.NON_PERSISTENT, Mode.TOPIC_20)
                .add(1.3, Mode.RECEIVE_1)
                .add(1, Mode.FORWARDERS, Mode.REQUEST_REPLY, Mode.CONNECT_EACH)
                .addSized(SMALL, senders, Mode.SYNC_16)
                .addSized(SMALL, receivers, Mode.AUTO_RECEIVE)
                .addSized(LARGE, 1, Mode.SYNC_1, Mode.AUTO_RECEIVE);
    }

    private record Section(List<Row> rows, Pairing servers, Client client) {
        Section add(double target, Mode... modes) {
            return addSized(SendLoad.BODY_BYTES, target, modes);
        }

        Section addSized(int bodyBytes, double target, Mode... modes) {
            for (Mode mode : modes) {
                rows.add(new Row(servers, client, mode, bodyBytes, target));
            }
            return this;
        }
    }

    /** Returns a name such as {@code artemis/amqp/sync_16/1024}. */
    String name() {
        return (servers + "/" + client + "/" + mode + "/" + bodyBytes).toLowerCase(Locale.ROOT);
    }

    /** Returns the options for {@link Pairing#ours} or {@link Pairing#theirs}. */
    SideOptions options(String side) {
        String connections = mode == Mode.AUTO_8 ? "--connections 8" : "";
        String line =
                "--client %s --body-bytes %s %s --side %s"
                        .formatted(client, bodyBytes, connections, side);
        return SideOptions.parse(List.of(line.strip().split(" +", -1)), Set.of(mode));
    }
}
