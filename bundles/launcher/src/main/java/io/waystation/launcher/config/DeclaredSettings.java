package io.waystation.launcher.config;

import io.waystation.launcher.home.Role;

import java.util.List;
import java.util.stream.Stream;

/**
 * The entries of {@link SettingsCatalogue}, in the order of the file. A component may have defaults
 * of its own for when it runs without a launcher, as in tests; in a node these are what holds.
 */
final class DeclaredSettings {

    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;
    private static final long GIB = 1L << 30;

    private static final List<Setting> NODE =
            List.of(
                    new Setting(
                            "node.id",
                            new ValueType.Name(),
                            "node-1",
                            ComponentPid.NODE,
                            "Name of this node. No two nodes of a cluster may share it."),
                    new Setting(
                            "node.zone",
                            new ValueType.Name(),
                            "default",
                            ComponentPid.NODE,
                            "Zone (data centre or room) in which this node stands."),
                    new Setting(
                            "zone.networks",
                            new ValueType.Networks(),
                            "",
                            ComponentPid.NODE,
                            "Where the clients of each zone are, for topics that are local first:"
                                    + " room-1@10.1.0.0/16; the same on every node. A client that"
                                    + " declares a zone itself is in that."),
                    new Setting(
                            "node.roles",
                            new ValueType.Words(Role.words()),
                            "nameserver,broker,console",
                            ComponentPid.NODE,
                            "What this node does. A role that is not part of the installation is"
                                    + " left out."),
                    new Setting(
                            "cluster.name",
                            new ValueType.Name(),
                            "DefaultCluster",
                            ComponentPid.NODE,
                            "Name of the cluster, as RocketMQ tools show it."),
                    new Setting(
                            "bind.address",
                            new ValueType.Host(false),
                            "127.0.0.1",
                            ComponentPid.NODE,
                            "Address on which every port is opened. 0.0.0.0 opens them on all"
                                    + " addresses and needs advertised.address."),
                    new Setting(
                            "advertised.address",
                            new ValueType.Host(true),
                            "",
                            ComponentPid.NODE,
                            "Name or address by which clients and other nodes reach this node."
                                    + " Nothing: the same as bind.address."),
                    port(
                            "nameserver.port",
                            9876,
                            ComponentPid.NAMESERVER,
                            "Port of the name server: the one that clients are given."),
                    new Setting(
                            "nameserver.list",
                            new ValueType.Endpoints(),
                            "",
                            ComponentPid.NODE,
                            "Name servers of the cluster that this node joins. Nothing: the name"
                                    + " server of this node."),
                    port(
                            "hazelcast.port",
                            5701,
                            ComponentPid.NAMESERVER,
                            "Port on which name servers exchange routes."),
                    new Setting(
                            "hazelcast.list",
                            new ValueType.Endpoints(),
                            "",
                            ComponentPid.NAMESERVER,
                            "Where the name servers of the cluster exchange routes. Nothing: the"
                                    + " hosts of nameserver.list, each at this node's"
                                    + " hazelcast.port."),
                    new Setting(
                            "cluster.secret",
                            new ValueType.Secret(),
                            "",
                            ComponentPid.NODE,
                            "What the nodes of a cluster prove to each other that they know; the"
                                    + " same on each. Needed as soon as they meet on another"
                                    + " address than loopback."),
                    new Setting(
                            "cluster.nodes",
                            new ValueType.Nodes(),
                            "",
                            ComponentPid.NODE,
                            "Nodes of the cluster, this one among them, each with the address of"
                                    + " its transport.port: all with which a cluster begins, or one"
                                    + " that is there, which this node joins. They tell each other"
                                    + " of the rest. Nothing: this node is alone."),
                    new Setting(
                            "controller.voters",
                            new ValueType.Names(),
                            "",
                            ComponentPid.CONTROLLER,
                            "Nodes that together decide which broker is master when a cluster"
                                + " begins: one, three or five of cluster.nodes. Later 'waystation"
                                + " voter' changes them. Nothing: the first five, three or one of"
                                + " them, as many as there are."),
                    port(
                            "transport.port",
                            10913,
                            ComponentPid.TRANSPORT,
                            "Port on which the nodes of a cluster speak to each other."),
                    port(
                            "controller.port",
                            9877,
                            ComponentPid.CONTROLLER,
                            "Not opened: the controller uses transport.port, as all that nodes say"
                                    + " to each other does. For scripts that give each role a port"
                                    + " of its own."),
                    new Setting(
                            "console.address",
                            new ValueType.Host(true),
                            "",
                            ComponentPid.CONSOLE,
                            "Address on which the console is opened, by HTTPS unless it is"
                                    + " loopback. 0.0.0.0: on all. Nothing: the same as"
                                    + " bind.address."),
                    port(
                            "console.port",
                            8180,
                            ComponentPid.CONSOLE,
                            "Port of the console and the HTTP API."),
                    new Setting(
                            "console.tls",
                            new ValueType.Flag(),
                            "false",
                            ComponentPid.CONSOLE,
                            "Whether the console speaks HTTPS on loopback, too."),
                    new Setting(
                            "console.tls.keystore",
                            new ValueType.FilePath(),
                            "",
                            ComponentPid.CONSOLE,
                            "Key store, PKCS #12 or JKS, with the console's key and certificate,"
                                    + " relative to the node's home. Nothing: the node makes its"
                                    + " own in data/console-tls."),
                    new Setting(
                            "console.tls.passwordFile",
                            new ValueType.FilePath(),
                            "",
                            ComponentPid.CONSOLE,
                            "File whose first line is the password of console.tls.keystore and of"
                                    + " the key in it, relative to the node's home."),
                    new Setting(
                            "console.insecure",
                            new ValueType.Flag(),
                            "false",
                            ComponentPid.CONSOLE,
                            "Whether the console speaks plain HTTP to other machines: for a trusted"
                                    + " network, or behind a proxy that speaks HTTPS."),
                    new Setting(
                            "metrics.openToLoopback",
                            new ValueType.Flag(),
                            "true",
                            ComponentPid.CONSOLE,
                            "Whether direct requests from this machine may read /metrics without a"
                                    + " token. Set it to false behind a local proxy that adds no"
                                    + " forwarding header."));

    private static final List<Setting> BROKER =
            List.of(
                    new Setting(
                            "broker.group",
                            new ValueType.Name(),
                            "broker-a",
                            ComponentPid.BROKER,
                            "Name of the broker group whose messages this node keeps (RocketMQ's"
                                    + " brokerName)."),
                    new Setting(
                            "broker.groups",
                            new ValueType.Groups(),
                            "",
                            ComponentPid.NODE,
                            "Broker groups of the cluster, each with the nodes that keep a replica"
                                    + " of it, the preferred master first: g1@n1+n2+n3; the same"
                                    + " on every node. Nothing: broker.group, on this node alone."),
                    port(
                            "broker.port",
                            10911,
                            ComponentPid.BROKER,
                            "Port of the broker, to which producers and consumers connect. With"
                                    + " broker.groups the port of the first group; each next group"
                                    + " has the next port."),
                    new Setting(
                            "broker.strategy",
                            new ValueType.Name(),
                            "single",
                            ComponentPid.BROKER,
                            "How the group replicates its log. single: a group of one, no replica."
                                + " sync, async, raft: plugins that come with it; raft wants"
                                + " store.flush=sync. While a group's strategy is missing, it can"
                                + " be read and not written."),
                    new Setting(
                            "broker.autoCreateTopic",
                            new ValueType.Flag(),
                            "true",
                            ComponentPid.BROKER,
                            "Whether a topic is made by the first send to it."),
                    whole(
                            "broker.defaultQueues",
                            new ValueType.Whole(1, 1024),
                            4,
                            ComponentPid.BROKER,
                            "The most queues that a topic gets which is made by a send."),
                    whole(
                            "broker.retention.hours",
                            new ValueType.Whole(0, 500_000),
                            72,
                            ComponentPid.BROKER,
                            "Messages older than this are deleted, read or not. 0: none is, for its"
                                    + " age."),
                    whole(
                            "broker.retention.bytes",
                            new ValueType.Whole(0, Long.MAX_VALUE),
                            0,
                            ComponentPid.BROKER,
                            "Size of the group's log beyond which its oldest messages are deleted."
                                    + " 0: no bound."),
                    whole(
                            "broker.retention.diskPercent",
                            new ValueType.Whole(0, 100),
                            0,
                            ComponentPid.BROKER,
                            "Disk use in percent beyond which the oldest messages are deleted, read"
                                    + " or not. 0: only consumed messages are deleted, beyond 85 %."
                                    + " 100: disk use deletes nothing."),
                    whole(
                            "broker.retention.pendingBytes",
                            new ValueType.Whole(0, Long.MAX_VALUE),
                            4 * GIB,
                            ComponentPid.BROKER,
                            "Messages that wait for their time or for the end of their transaction"
                                    + " are kept when the log around them is deleted: as many bytes"
                                    + " of them. Beyond that the log is not deleted, and the log"
                                    + " file says so."));

    private static final List<Setting> REPLICATION =
            List.of(
                    whole(
                            "broker.minInSync",
                            new ValueType.Whole(1, 99),
                            2,
                            ComponentPid.BROKER,
                            "The smallest number of replicas in sync, the master among them, with"
                                    + " which strategy sync takes writes."),
                    new Setting(
                            "broker.belowMinimum",
                            new ValueType.Choice(List.of("refuse", "degrade")),
                            "refuse",
                            ComponentPid.BROKER,
                            "What happens with fewer. refuse: writes get a retryable error."
                                + " degrade: the master goes on with those that there are, and a"
                                + " disk that is lost then loses what was acknowledged."),
                    whole(
                            "broker.inSyncLagMs",
                            new ValueType.Whole(1, 3_600_000),
                            1000,
                            ComponentPid.BROKER,
                            "A replica that holds a commit back for longer, in milliseconds, is no"
                                    + " longer in sync until it has caught up."),
                    whole(
                            "broker.quarantine.bytesMax",
                            new ValueType.Whole(0, 16 * KIB * GIB),
                            GIB,
                            ComponentPid.BROKER,
                            "What a replica keeps of messages that it had and the new master has"
                                    + " not, in the folder quarantine of its group. Where there is"
                                    + " no room for more, it does not follow the new master."));

    private static final List<Setting> WAITING =
            List.of(
                    new Setting(
                            "broker.delay.levels",
                            new ValueType.Times(),
                            "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h",
                            ComponentPid.BROKER,
                            "How long a message waits that is sent with delay level 1, 2, and so"
                                    + " on; levels beyond the last are the last. A message that a"
                                    + " consumer sends back waits at level 3, then 4, and so on."),
                    whole(
                            "broker.timer.daysMax",
                            new ValueType.Whole(0, 36_500),
                            3_650,
                            ComponentPid.BROKER,
                            "How many days ahead the time of delivery of a message can be."),
                    whole(
                            "broker.transaction.timeoutMs",
                            new ValueType.Whole(100, 86_400_000),
                            6_000,
                            ComponentPid.BROKER,
                            "After how many milliseconds the producer of a half message is asked"
                                    + " about its transaction, unless the message says otherwise."),
                    whole(
                            "broker.transaction.checkIntervalMs",
                            new ValueType.Whole(100, 86_400_000),
                            30_000,
                            ComponentPid.BROKER,
                            "How many milliseconds later it is asked again."),
                    whole(
                            "broker.transaction.checksMax",
                            new ValueType.Whole(0, 1_000_000),
                            15,
                            ComponentPid.BROKER,
                            "How often it is asked at most. Then the message goes to the topic"
                                    + " TRANS_CHECK_MAX_TIME_TOPIC. Only times count at which some"
                                    + " member of its producer group was connected."),
                    whole(
                            "broker.transaction.hoursMax",
                            new ValueType.Whole(1, 500_000),
                            72,
                            ComponentPid.BROKER,
                            "A half message older than this goes there, too, though nobody could"
                                    + " be asked."));

    private static final List<Setting> STORE =
            List.of(
                    new Setting(
                            "store.flush",
                            new ValueType.Choice(List.of("sync", "async")),
                            "sync",
                            ComponentPid.STORE,
                            "When a send is acknowledged: sync = once the message is forced to the"
                                + " device (survives a power cut); async = once it is handed to the"
                                + " operating system (survives the end of the process, not a power"
                                + " cut)."),
                    store(
                            "store.flush.intervalMs",
                            new ValueType.Whole(10, 60_000),
                            500,
                            "With store.flush = async: how many milliseconds a message can wait for"
                                    + " the device."),
                    store(
                            "store.segment.bytes",
                            new ValueType.Whole(MIB, 16 * GIB),
                            512 * MIB,
                            "How much of the log lies in one segment. The disk space of deleted"
                                    + " messages is freed by segments."),
                    store(
                            "store.tail.bytes",
                            new ValueType.Whole(4 * MIB, 4 * GIB),
                            64 * MIB,
                            "Memory for the newest messages, which consumers that keep up are"
                                    + " served from."),
                    store(
                            "store.lmdb.bytes",
                            new ValueType.Whole(64 * KIB, 256 * MIB),
                            8 * MIB,
                            "How much goes from the journal into LMDB in one transaction."),
                    store(
                            "store.lmdb.intervalMs",
                            new ValueType.Whole(10, 600_000),
                            1000,
                            "How many milliseconds a message can be in the journal alone."),
                    store(
                            "store.state.bytesMax",
                            new ValueType.Whole(16 * MIB, 16 * KIB * GIB),
                            64 * GIB,
                            "What the state beside the messages (offsets, topics, indexes) can grow"
                                    + " to. Takes address space only."),
                    store(
                            "store.journal.fileBytes",
                            new ValueType.Whole(16 * KIB, GIB),
                            64 * MIB,
                            "Size of a journal file; a multiple of 4096."),
                    store(
                            "store.journal.firstFileBytes",
                            new ValueType.Whole(16 * KIB, GIB),
                            8 * MIB,
                            "Size of the first file of a new journal: small, so that a new node"
                                    + " starts fast; a multiple of 4096."),
                    store(
                            "store.journal.bytesMax",
                            new ValueType.Whole(32 * KIB, 16 * KIB * GIB),
                            256 * MIB,
                            "What the journal may take on disk, at least twice"
                                    + " store.journal.fileBytes. Where it is full because LMDB is"
                                    + " behind, senders wait."),
                    store(
                            "store.journal.recycledFiles",
                            new ValueType.Whole(1, 1024),
                            4,
                            "How many journal files are kept to be written again."),
                    store(
                            "store.journal.diskReserveBytes",
                            new ValueType.Whole(0, 16 * KIB * GIB),
                            64 * MIB,
                            "How much disk space new journal files leave free."));

    private DeclaredSettings() {}

    static List<Setting> all() {
        return Stream.of(NODE, BROKER, REPLICATION, WAITING, STORE, DrSettings.ALL)
                .flatMap(List::stream)
                .toList();
    }

    private static Setting port(String key, int number, ComponentPid pid, String help) {
        return new Setting(key, new ValueType.Port(), Integer.toString(number), pid, help);
    }

    private static Setting whole(
            String key, ValueType.Whole type, long number, ComponentPid pid, String help) {
        return new Setting(key, type, Long.toString(number), pid, help);
    }

    private static Setting store(String key, ValueType.Whole type, long number, String help) {
        return whole(key, type, number, ComponentPid.STORE, help);
    }
}
