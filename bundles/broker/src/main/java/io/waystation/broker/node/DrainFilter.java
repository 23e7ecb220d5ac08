package io.waystation.broker.node;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.jms.store.Table;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.Responder;
import io.waystation.internal.call.ReplicaCalls.DrainStatus;
import io.waystation.internal.store.StateTable;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Refuses new messages while the broker group is being deleted, and reports whether any accepted
 * writes are still in flight. Consumers are still served. Called on I/O threads.
 */
record DrainFilter(BrokerContext context, JmsLog log, RequestHandler next)
        implements RequestHandler {
    private static final List<Table> JMS_DATA = List.of(Table.DESTINATION, Table.BRANCH);

    @Override
    public void handle(RemotingChannel channel, RemotingCommand request) throws Exception {
        if (isDraining() && addsData(request.code())) {
            RemotingCommand refusal = Refusals.draining(context.group()).response(request);
            channel.respond(Refusals.counted(context, request, refusal));
        } else {
            next.handle(channel, request);
        }
    }

    private boolean isDraining() {
        return context.options().topology().isDraining();
    }

    private static boolean addsData(int code) {
        return switch (code) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE ->
                    true;
            default -> false;
        };
    }

    /** Responds with the drain status once all previously accepted writes are committed. */
    void reportStatus(Responder<DrainStatus> responder) {
        boolean wasDraining = isDraining();
        Completion respond =
                new Completion() {
                    @Override
                    public void committed() {
                        responder.read(() ->
                                responder.done(
                                        new DrainStatus(wasDraining, hasJmsData(log.state()))));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        responder.fail(
                                new WireException(
                                        ResponseCode.SERVICE_NOT_AVAILABLE, refusal.text()));
                    }
                };
        log.post(() -> log.awaitCommit(respond), respond);
    }

    private static boolean hasJmsData(StateTable state) {
        AtomicBoolean isFound = new AtomicBoolean();
        for (Table table : JMS_DATA) {
            state.scan(
                    table.key(),
                    table.key(),
                    (_, _) -> {
                        isFound.set(true);
                        return false;
                    });
        }
        return isFound.get();
    }
}
