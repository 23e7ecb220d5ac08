package io.waystation.amqp;

import java.util.concurrent.CompletionStage;

/** The plugin's side of a link. */
interface LinkHandler {
    /** Why a link ends. */
    enum End {
        /** The client has closed the link, which also deletes its durable subscription. */
        CLOSED,
        /** The client has detached the link. */
        DETACHED,
        /** Either side has reported an error, or the link's session or connection has ended. */
        ABANDONED
    }

    /** Finds or creates the link's node, and sets its termini. */
    CompletionStage<Void> attach();

    /** Called when the link has been opened. */
    void start();

    /** Releases what the link holds. It may be called again, and after a failed attach. */
    CompletionStage<Void> end(End how);
}
