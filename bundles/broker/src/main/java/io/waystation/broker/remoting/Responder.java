package io.waystation.broker.remoting;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.internal.call.CallCodec;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.RemotingChannel;

/** Sends the one response to a call of the {@link CallTable}, from any thread. */
public final class Responder<R extends Record> implements Reply<R> {
    private final BrokerContext context;
    private final RemotingChannel channel;
    private final RemotingCommand request;

    Responder(BrokerContext context, RemotingChannel channel, RemotingCommand request) {
        this.context = context;
        this.channel = channel;
        this.request = request;
    }

    @Override
    public void done(R result) {
        channel.respond(request.response(ResponseCode.SUCCESS).withBody(CallCodec.encode(result)));
    }

    @Override
    public void refused(Refusal refusal) {
        channel.respond(Refusals.response(request, refusal));
    }

    public void fail(WireException error) {
        channel.respond(error.response(request));
    }

    /** Continues on a reader thread, and responds with what the task throws. */
    public void read(Runnable task) {
        context.read(
                channel,
                request,
                () -> {
                    try {
                        task.run();
                    } catch (WireException e) {
                        fail(e);
                    }
                });
    }
}
