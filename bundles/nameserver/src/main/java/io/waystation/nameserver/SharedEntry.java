package io.waystation.nameserver;

import io.waystation.internal.cluster.FormatVersion;
import io.waystation.internal.route.BrokerRoute;
import io.waystation.internal.route.PublishedAddress;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/**
 * A route entry that name servers exchange. Entries are merged by (term, sequence), regardless of
 * how they arrive. A custom binary format avoids Java deserialization of a peer's input. It
 * consists of a header followed by either a replica or a topic list:
 *
 * <pre>
 * Header   int8    format version (1)
 *          int8    kind (1 = replica, 2 = topics)
 *          int64   term
 *          int64   sequence
 *          string  owner
 * Replica  int8    1 if present, 0 after a shutdown
 *          string  cluster
 *          string  broker group
 *          string  node
 *          string  zone
 *          int64   broker id
 *          string  address
 *          string  external address; omitted if it and the rest are empty
 *          string  internal and
 *          string  external published address; omitted if both are empty. Earlier releases ignore
 *                  the trailing fields that they do not know
 * Topics   string  broker group
 *          int16   bucket
 *          int32   number of Topic records that follow
 * Topic    string  name
 *          int32   number of read queues
 *          int32   number of write queues
 *          int32   permissions
 *          int32   system flag
 * </pre>
 *
 * <p>A string is an int16 length followed by modified UTF-8.
 *
 * @param sequence the owner's sequence number, which increases with each change, even across
 *     restarts
 * @param owner the node that publishes the entry
 */
record SharedEntry(Term term, long sequence, NodeId owner, Content content) {
    /**
     * The number of hash buckets into which a broker group's topics are split. A change to one
     * topic resends only its bucket, which keeps the message small.
     */
    static final int BUCKETS = 64;

    private static final int VERSION = 1;
    private static final int REPLICA = 1;
    private static final int TOPICS = 2;

    sealed interface Content {
        /** Returns the key of the entry. A newer entry replaces an older one with the same key. */
        String key();
    }

    /**
     * The registration of one replica.
     *
     * @param isPresent false if the replica has announced its shutdown
     */
    record Replica(
            BrokerRoute route,
            String externalAddress,
            PublishedAddress published,
            boolean isPresent)
            implements Content {
        @Override
        public String key() {
            return "r/" + route.group().value() + "/" + route.node().value();
        }
    }

    /** The routes of all topics of a broker group that hash to the same bucket. */
    record Topics(GroupName group, int bucket, List<TopicRoute> topics) implements Content {
        @Override
        public String key() {
            return "t/" + group.value() + "/" + bucket;
        }
    }

    static int bucketOf(String topic) {
        return Math.floorMod(topic.hashCode(), BUCKETS);
    }

    boolean isNewerThan(@Nullable SharedEntry other) {
        if (other == null) {
            return true;
        }
        int byTerm = term.compareTo(other.term);
        return byTerm > 0 || (byTerm == 0 && sequence > other.sequence);
    }

    byte[] encode() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(VERSION);
            out.writeByte(content instanceof Replica ? REPLICA : TOPICS);
            out.writeLong(term.value());
            out.writeLong(sequence);
            out.writeUTF(owner.value());
            switch (content) {
                case Replica replica -> write(out, replica);
                case Topics topics -> write(out, topics);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /**
     * Decodes an entry.
     *
     * @throws WaystationException ({@code ERROR}) if the bytes are malformed or of an unknown
     *     version
     */
    static SharedEntry decode(byte[] bytes) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes))) {
            int version = in.readByte();
            int kind = in.readByte();
            FormatVersion.check("A shared route entry", version, VERSION);
            if (kind != REPLICA && kind != TOPICS) {
                throw unreadable("version " + version + ", kind " + kind, null);
            }
            Term term = new Term(in.readLong());
            long sequence = in.readLong();
            NodeId owner = new NodeId(in.readUTF());
            return new SharedEntry(
                    term, sequence, owner, kind == REPLICA ? replica(in, term) : topics(in));
        } catch (IOException | RuntimeException e) {
            throw unreadable(String.valueOf(e), e);
        }
    }

    private static void write(DataOutputStream out, Replica replica) throws IOException {
        BrokerRoute route = replica.route();
        out.writeBoolean(replica.isPresent());
        out.writeUTF(route.cluster());
        out.writeUTF(route.group().value());
        out.writeUTF(route.node().value());
        out.writeUTF(route.zone());
        out.writeLong(route.brokerId());
        out.writeUTF(route.address());
        boolean isBalanced = !replica.published().equals(PublishedAddress.NONE);
        if (isBalanced || !replica.externalAddress().isEmpty()) {
            out.writeUTF(replica.externalAddress());
        }
        if (isBalanced) {
            out.writeUTF(replica.published().internal());
            out.writeUTF(replica.published().external());
        }
    }

    private static Replica replica(DataInputStream in, Term term) throws IOException {
        boolean isPresent = in.readBoolean();
        return new Replica(
                new BrokerRoute(
                        in.readUTF(),
                        new GroupName(in.readUTF()),
                        new NodeId(in.readUTF()),
                        in.readUTF(),
                        in.readLong(),
                        in.readUTF(),
                        term),
                in.available() > 0 ? in.readUTF() : "",
                in.available() > 0
                        ? new PublishedAddress(in.readUTF(), in.readUTF())
                        : PublishedAddress.NONE,
                isPresent);
    }

    private static void write(DataOutputStream out, Topics topics) throws IOException {
        out.writeUTF(topics.group().value());
        out.writeShort(topics.bucket());
        out.writeInt(topics.topics().size());
        for (TopicRoute topic : topics.topics()) {
            out.writeUTF(topic.topic());
            out.writeInt(topic.readQueues());
            out.writeInt(topic.writeQueues());
            out.writeInt(topic.permissions());
            out.writeInt(topic.systemFlag());
        }
    }

    private static Topics topics(DataInputStream in) throws IOException {
        GroupName group = new GroupName(in.readUTF());
        int bucket = in.readShort();
        List<TopicRoute> topics = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            topics.add(
                    new TopicRoute(
                            in.readUTF(), in.readInt(), in.readInt(), in.readInt(), in.readInt()));
        }
        return new Topics(group, bucket, topics);
    }

    private static WaystationException unreadable(String detail, @Nullable Exception cause) {
        return new WaystationException(
                Category.ERROR, "Not an entry of another name server: " + detail, cause);
    }
}
