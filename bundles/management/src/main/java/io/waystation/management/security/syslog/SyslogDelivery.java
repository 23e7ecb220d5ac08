package io.waystation.management.security.syslog;

import io.waystation.management.TestReport;
import io.waystation.management.core.outbound.Outbound;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Delivers one batch of messages, and establishes that it has arrived although syslog has no
 * acknowledgements. Thread-safe; blocks.
 *
 * <p>The receiver closes a connection in response to {@code close_notify} only after it has read
 * the batch. A receiver that dies also closes it, however, and one that has read the batch may not
 * have stored it. An idle <i>witness</i> connection is therefore opened first. If it is still open
 * some time after the batch was read, and then closes in the same way, the same process has read
 * the batch and continued to run.
 *
 * @param settle how long a connection must stay open after the write; the witness must then stay
 *     open for twice as long
 * @param timeout the limit of each network operation
 */
record SyslogDelivery(Duration settle, Duration timeout) {
    static final SyslogDelivery DEFAULT =
            new SyslogDelivery(Duration.ofSeconds(1), Duration.ofSeconds(15));

    /** Supplies the messages of a batch. */
    interface Batch {
        /** Passes the messages to the writer, in one or more parts. */
        void writeTo(Consumer<List<byte[]>> writer);
    }

    /** Returns the steps that ran. The batch has arrived only if all have passed. */
    TestReport deliver(SyslogTarget target, Outbound outbound, Batch batch) {
        TestReport.Builder report = new TestReport.Builder();
        try (SyslogConnection witness = new SyslogConnection(target.settings(), timeout);
                SyslogConnection data = new SyslogConnection(target.settings(), timeout)) {
            return report.run(() -> {
                step(report, "connect", witness::connect);
                step(report, "tls", () -> witness.handshake(target.sockets(outbound)));
                step(report, "send", () -> send(data, target, outbound, batch));
                step(report, "confirm", () -> confirm(data, witness));
            });
        }
    }

    private static void step(TestReport.Builder report, String name, Supplier<String> work) {
        String _ = report.step(name, work, detail -> detail);
    }

    private static String send(
            SyslogConnection data, SyslogTarget target, Outbound outbound, Batch batch) {
        String unusedAddress = data.connect();
        String unusedPeer = data.handshake(target.sockets(outbound));
        batch.writeTo(data::write);
        return "";
    }

    private String confirm(SyslogConnection data, SyslogConnection witness) {
        // A receiver may refuse a client certificate or a message only after the first data.
        data.requireOpenFor(settle);
        data.finish();
        witness.requireOpenFor(settle.multipliedBy(2));
        witness.finish();
        return "";
    }
}
