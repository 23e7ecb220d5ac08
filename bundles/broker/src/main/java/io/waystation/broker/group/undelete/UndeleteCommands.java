package io.waystation.broker.group.undelete;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.Deletion;
import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The commands that undelete topics and consumer groups. Thread-safe; a replica that is not master
 * refuses them.
 */
public interface UndeleteCommands {

    /**
     * What can be undeleted.
     *
     * @param windowMs how long a deletion made now could be undone; 0 if it would be final
     */
    record Listing(long windowMs, boolean keepsPurges, List<Item> items) {}

    /**
     * A deletion, which includes the retry and dead-letter topics that were deleted with it.
     *
     * @param problem why the last step of its restoration failed; empty if none did
     */
    record Item(Deletion deletion, Text problem) {}

    void list(Reply<Listing> reply);

    /**
     * Starts to undo a deletion. Once the command has committed, this or a later master finishes
     * the work, and the deletion then leaves the list. Idempotent.
     */
    void undelete(long id, Completion completion);
}
