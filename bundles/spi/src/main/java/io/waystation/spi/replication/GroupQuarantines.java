package io.waystation.spi.replication;

import io.waystation.spi.GroupName;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the replicas of this node had to cut off their logs and keep, for whoever decides what
 * becomes of it; a service while the broker runs. Any thread; blocks as long as there is something
 * to read. Throws {@link io.waystation.spi.WaystationException} ({@code ERROR}) when a file is
 * damaged or cannot be read.
 */
@ProviderType
public interface GroupQuarantines {

    /** Of all groups, each group's in the order of their names. */
    List<KeptTail> list();

    /** The group whose log a tail was cut off; empty when there is no tail of that id. */
    Optional<GroupName> group(String id);

    /**
     * Hands over its messages in the order of the log.
     *
     * @param messages answers whether it wants another one
     * @return false when there is no tail of that id
     */
    boolean read(String id, Predicate<KeptMessage> messages);

    /**
     * Deletes it for good.
     *
     * @return false when there is no tail of that id
     */
    boolean remove(String id);

    /**
     * As {@link #read}, for the encoded envelopes of the JMS messages that were committed in the
     * tail.
     */
    default boolean readJms(String id, Predicate<byte[]> envelopes) {
        return group(id).isPresent();
    }
}
