package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.internal.status.StorageStatus;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.net.RemotingChannel;

/** Handles {@link io.waystation.wire.WaystationRequestCode#STORAGE_USAGE}. Thread-safe. */
public record StorageProcessor(BrokerContext context, StorageGuard storage) {
    public void handle(RemotingChannel channel, RemotingCommand request) {
        long limit = request.requiredLong("limit");
        if (limit < 0 || limit > StorageStatus.HOLDINGS_MAX) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the limit must be between 0 and " + StorageStatus.HOLDINGS_MAX);
        }
        storage.status(
                request.optionalText("name", ""),
                (int) limit,
                new Reply<>() {
                    @Override
                    public void done(StorageStatus status) {
                        context.read(
                                channel, request, () -> channel.respond(response(request, status)));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    private static RemotingCommand response(RemotingCommand request, StorageStatus status) {
        return request.response(ResponseCode.SUCCESS).withBody(TextTable.encode(status.encode()));
    }
}
