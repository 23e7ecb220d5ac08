package io.waystation.broker.remoting.produce;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.pending.PendingCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.DeliveryTime;
import io.waystation.broker.remoting.PropertyScan;
import io.waystation.broker.remoting.Refusals;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.net.RemotingChannel;

/**
 * Handles the sends with which RocketMQ's producers cancel a scheduled message. Such a send is not
 * stored, and succeeds whether or not the message exists. Runs on I/O threads.
 */
record TimerCancels(BrokerContext context, PendingCommands pending) {

    /**
     * Takes over a validated send if it is a cancellation.
     *
     * @param scan the properties of the send's only message
     */
    boolean handle(
            RemotingChannel channel,
            RemotingCommand request,
            SendRequestHeader header,
            PropertyScan scan) {
        String key = scan.cancelledKey();
        if (key == null || Names.isRetry(header.topic())) {
            return false;
        }
        // RocketMQ 5.3.2 and later also accept the form TOPIC+ID.
        String prefix = header.topic() + "+";
        String id = key.startsWith(prefix) ? key.substring(prefix.length()) : key;
        RemotingCommand response =
                SendResponseHeader.write(
                        request.response(ResponseCode.SUCCESS),
                        OffsetMessageId.encode(context.storeHost(), 0),
                        Math.max(0, header.queueId()),
                        0,
                        scan.uniqueKey());
        pending.cancel(
                DeliveryTime.of(scan, context.clock().wallMs(), context.rules().pending()),
                KeyHash.of(header.topic(), id),
                new Cancellation(channel, request, response));
        return true;
    }

    private record Cancellation(
            RemotingChannel channel, RemotingCommand request, RemotingCommand response)
            implements Completion {
        @Override
        public void committed() {
            if (!request.isOneWay()) {
                channel.respond(response);
            }
        }

        @Override
        public void refused(Refusal refusal) {
            channel.respond(SendResponseHeader.writeRefused(Refusals.response(request, refusal)));
        }
    }
}
