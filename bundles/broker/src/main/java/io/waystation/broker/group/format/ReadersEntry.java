package io.waystation.broker.group.format;

import io.waystation.spi.GroupName;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * A change to what this broker group knows of the readers in another one. Immutable. A {@code
 * READERS} entry has this layout, which is part of the disk format:
 *
 * <pre>
 * text   the other broker group
 * int32  answered topic number, or -1 to forget the group
 * repeated to the end of the entry:
 *   int8   1 = added, 0 = withdrawn
 *   text   topic
 *   text   consumer group
 * </pre>
 *
 * @param listedTopic the number of the last topic that existed here when the other group last
 *     listed all its readers, or {@link #FORGOTTEN}
 */
public record ReadersEntry(
        GroupName source, int listedTopic, List<Subscription> added, List<Subscription> withdrawn) {
    /** Marks a broker group that no longer exists. Its readers must all be withdrawn. */
    public static final int FORGOTTEN = -1;

    /** Returns the number of bytes that {@link #encode} writes. */
    public int length() {
        return EntryCodec.textLength(source.value())
                + Integer.BYTES
                + Stream.concat(added.stream(), withdrawn.stream())
                        .mapToInt(reader -> 1 + reader.length())
                        .sum();
    }

    public void encode(ByteBuffer out) {
        EntryCodec.putText(out, source.value());
        out.putInt(listedTopic);
        added.forEach(reader -> reader.encode(out.put((byte) 1)));
        withdrawn.forEach(reader -> reader.encode(out.put((byte) 0)));
    }

    public static ReadersEntry decode(ByteBuffer in) {
        GroupName source = new GroupName(EntryCodec.text(in));
        int listedTopic = in.getInt();
        List<Subscription> added = new ArrayList<>();
        List<Subscription> withdrawn = new ArrayList<>();
        while (in.hasRemaining()) {
            (in.get() == 0 ? withdrawn : added).add(Subscription.decode(in));
        }
        return new ReadersEntry(source, listedTopic, added, withdrawn);
    }
}
