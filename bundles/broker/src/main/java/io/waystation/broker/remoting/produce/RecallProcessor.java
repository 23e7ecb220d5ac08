package io.waystation.broker.remoting.produce;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.pending.PendingCommands;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.RecallRequestHeader;
import io.waystation.wire.message.RecallHandle;
import io.waystation.wire.net.RemotingChannel;

/** Handles requests to recall scheduled messages before they are due. Runs on I/O threads. */
public final class RecallProcessor {
    private final BrokerContext context;
    private final PendingCommands pendingCommands;

    public RecallProcessor(BrokerContext context, PendingCommands pendingCommands) {
        this.context = context;
        this.pendingCommands = pendingCommands;
    }

    public void recall(RemotingChannel channel, RemotingCommand request) {
        RecallRequestHeader header = RecallRequestHeader.decode(request);
        RecallHandle handle = RecallHandle.decode(header.recallHandle());
        if (!handle.topic().equals(header.topic())
                || !handle.brokerName().equals(context.group())) {
            throw new WireException(
                    ResponseCode.MESSAGE_ILLEGAL,
                    "the recall handle belongs to another topic or broker group");
        }
        long key = KeyHash.of(handle.topic(), handle.uniqueKey());
        Recall recall = new Recall(channel, request, handle);
        if (handle.isRelative()) {
            pendingCommands.recallAround(handle.deliverAtMs(), key, recall);
        } else if (ClientCompatibility.isOwnClient(request)) {
            pendingCommands.recall(handle.deliverAtMs(), key, recall);
        } else {
            // RocketMQ's applications can repeat a recall whose response was lost.
            pendingCommands.recallIdempotently(handle.deliverAtMs(), key, recall);
        }
    }

    private record Recall(RemotingChannel channel, RemotingCommand request, RecallHandle handle)
            implements Completion {
        @Override
        public void committed() {
            channel.respond(
                    request.response(ResponseCode.SUCCESS).add("msgId", handle.uniqueKey()));
        }

        @Override
        public void refused(Refusal refusal) {
            Refusals.respond(channel, request, refusal);
        }
    }
}
