package io.waystation.broker.probe;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.lifecycle.GroupStatus;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RemotingChannel;

/**
 * Takes a probe through the stages of a send and a read: the group's queue, the conditions for
 * writing, the commit of the records in flight, the disk and the store. It appends nothing to the
 * log (docs/design/management.md#probes). Thread-safe.
 */
public final class ProbeProcessor implements AutoCloseable {
    private static final int WAITING_MAX = 16;

    private final BrokerContext context;
    private final MasterQueries master;
    private final JmsLog log;
    private final ScratchFile scratch;

    /** Keeps a slow fsync off the reader threads, which all groups share. */
    private final SerialExecutor disk;

    public ProbeProcessor(
            BrokerContext context, MasterQueries master, JmsLog log, NodeEnvironment environment) {
        this.context = context;
        this.master = master;
        this.log = log;
        scratch =
                new ScratchFile(
                        context.options().directory(),
                        context.options().replicas().forcesToDevice(),
                        context.clock());
        disk = environment.backgroundExecutor("probe-" + context.group(), WAITING_MAX);
    }

    /** Responds to a probe. Does not block. */
    public void probe(RemotingChannel channel, RemotingCommand request) {
        Probe probe = new Probe(channel, request);
        if (context.replica().status().role() == GroupStatus.Role.MASTER) {
            master.whenCommittable(probe::admitted, probe::refused);
        } else {
            probe.succeed(false);
        }
    }

    /** Waits for a running fsync. */
    @Override
    public void close() {
        disk.close();
        scratch.close();
    }

    private final class Probe implements Completion {
        private final RemotingChannel channel;
        private final RemotingCommand request;

        Probe(RemotingChannel channel, RemotingCommand request) {
            this.channel = channel;
            this.request = request;
        }

        void admitted() {
            if (log.isDiskFullFor(0)) {
                fail("the disk is almost full");
            } else {
                log.awaitCommit(this);
            }
        }

        @Override
        public void committed() {
            if (!disk.execute(this::write)) {
                fail("the disk does not respond");
            }
        }

        private void write() {
            String fault = scratch.test();
            if (fault.isEmpty()) {
                context.read(channel, request, this::read);
            } else {
                fail(fault);
            }
        }

        private void read() {
            // The search for the current time reads the newest records.
            context.view().finder().positionAt(context.clock().wallMs());
            succeed(true);
        }

        @Override
        public void refused(Refusal refusal) {
            fail(refusal.text());
        }

        void succeed(boolean isMaster) {
            channel.respond(request.response(ResponseCode.SUCCESS).add("master", isMaster));
        }

        private void fail(String reason) {
            channel.respond(request.response(ResponseCode.SERVICE_NOT_AVAILABLE, reason));
        }
    }
}
