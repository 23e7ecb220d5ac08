package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.Removal;
import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.remoting.Refusals;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.net.RemotingChannel;

import java.util.LinkedHashMap;
import java.util.Map;

/** Handles the action of {@link RetentionProcessor} that lists a topic's removals. Thread-safe. */
record RemovalProcessor(RemovalLog log) {
    void list(RemotingChannel channel, RemotingCommand request) {
        log.list(
                request.requiredText("topic"),
                new Reply<>() {
                    @Override
                    public void done(RemovalLog.Listing listing) {
                        channel.respond(
                                request.response(ResponseCode.SUCCESS)
                                        .withBody(TextTable.encode(table(listing))));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    /** A record is a row of its cause, messages, unread messages, both times and its origin. */
    private static Map<String, String> table(RemovalLog.Listing listing) {
        Map<String, String> table = new LinkedHashMap<>();
        // The management of 1.2.0 reads this field.
        table.put("isRecording", "true");
        table.put("omitted", Integer.toString(listing.omitted()));
        for (int i = 0; i < listing.removals().size(); i++) {
            Removal removal = listing.removals().get(i);
            table.put(
                    Integer.toString(i),
                    String.join(
                            " ",
                            removal.key().cause().name(),
                            Long.toString(removal.messages()),
                            Long.toString(removal.unread()),
                            Long.toString(removal.firstMs()),
                            Long.toString(removal.lastMs()),
                            removal.key().origin()));
        }
        return table;
    }
}
