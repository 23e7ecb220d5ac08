package io.waystation.broker.remoting.produce;

import io.waystation.broker.acl.ChannelUser;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.pending.PendingCommands;
import io.waystation.broker.group.pending.TransactionCheck;
import io.waystation.broker.group.pending.TransactionEnd;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.access.Permission;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.EndTransactionRequestHeader;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;
import io.waystation.wire.net.RemotingChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;

/**
 * Handles producers' commit and rollback requests on I/O threads, and sends transaction checks on
 * the group's executor when an outcome is missing.
 */
public final class TransactionProcessor {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionProcessor.class);

    private final BrokerContext context;
    private final PendingCommands pendingCommands;
    private final Sessions sessions;

    public TransactionProcessor(
            BrokerContext context, PendingCommands pendingCommands, Sessions sessions) {
        this.context = context;
        this.pendingCommands = pendingCommands;
        this.sessions = sessions;
    }

    public void end(RemotingChannel channel, RemotingCommand request) {
        EndTransactionRequestHeader header = EndTransactionRequestHeader.decode(request);
        int outcome = header.commitOrRollback();
        if (outcome == SysFlag.TRANSACTION_NONE) {
            // The producer does not know the outcome yet, so it will be checked again later.
            channel.respond(request.response(ResponseCode.SUCCESS));
            return;
        }
        boolean isOutcome =
                outcome == SysFlag.TRANSACTION_COMMIT || outcome == SysFlag.TRANSACTION_ROLLBACK;
        if (!isOutcome || header.tranStateTableOffset() != header.commitLogOffset()) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR,
                    "invalid transaction outcome for the half message at "
                            + header.commitLogOffset());
        }
        End end = new End(channel, request, header);
        pendingCommands.endTransaction(
                new TransactionEnd(
                        header.commitLogOffset(),
                        header.producerGroup(),
                        outcome == SysFlag.TRANSACTION_COMMIT,
                        header.fromTransactionCheck(),
                        end::mayEnd),
                end);
    }

    /**
     * Responds to an end-transaction request. Producers usually send it one-way, so a refusal is
     * also logged.
     */
    private static final class End implements Completion {
        private final RemotingChannel channel;
        private final RemotingCommand request;
        private final EndTransactionRequestHeader header;
        private String denial = "";

        End(RemotingChannel channel, RemotingCommand request, EndTransactionRequestHeader header) {
            this.channel = channel;
            this.request = request;
            this.header = header;
        }

        /**
         * Returns whether the request refers to a half message whose topic its user may send to.
         * Clients send the unique key as message id, transaction id or both.
         */
        boolean mayEnd(ByteBuffer half) {
            StoredMessage message = new StoredMessage().wrap(half, 0);
            String key = message.property(PropertyName.UNIQ_KEY);
            if (key != null
                    && !key.equals(header.messageId())
                    && !key.equals(header.transactionId())) {
                return false;
            }
            denial = ChannelUser.of(channel).denial(Permission.PUB, message.topic());
            return denial.isEmpty();
        }

        @Override
        public void committed() {
            channel.respond(request.response(ResponseCode.SUCCESS));
        }

        @Override
        public void refused(Refusal refusal) {
            if (Refusals.isTakenOver(channel, request, refusal)) {
                return;
            }
            if (request.isOneWay()) {
                LOG.info(
                        "Rejected the end of a transaction of producer group {}: {}",
                        Names.printable(header.producerGroup()),
                        denial.isEmpty() ? refusal.text() : denial);
            }
            channel.respond(
                    denial.isEmpty()
                            ? Refusals.response(request, refusal)
                            : request.response(ResponseCode.NO_PERMISSION, denial));
        }
    }

    /** Sends a transaction check to a member of the producer group that may send to the topic. */
    public void sendCheck(TransactionCheck check) {
        StoredMessage message = new StoredMessage().wrap(check.message(), 0);
        RemotingChannel producer =
                sessions.producerSessions().producer(check.producerGroup(), message.topic());
        if (producer == null) {
            return;
        }
        String uniqueKey = message.property(PropertyName.UNIQ_KEY);
        byte[] body = new byte[check.message().remaining()];
        check.message().get(0, body);
        producer.sendOneWay(
                RemotingCommand.request(RequestCode.CHECK_TRANSACTION_STATE)
                        .asOneWay()
                        .add("topic", message.topic())
                        .add("tranStateTableOffset", check.position())
                        .add("commitLogOffset", check.position())
                        .addIfPresent("msgId", uniqueKey)
                        .addIfPresent("transactionId", uniqueKey)
                        .add(
                                "offsetMsgId",
                                OffsetMessageId.encode(context.storeHost(), check.position()))
                        .add("bname", context.group())
                        .withBody(body));
    }
}
