package io.waystation.jmstests.protocols;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;

import org.apache.qpid.proton.amqp.Binary;
import org.apache.qpid.proton.amqp.UnsignedInteger;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.apache.qpid.proton.amqp.messaging.AmqpValue;
import org.apache.qpid.proton.amqp.messaging.Data;
import org.apache.qpid.proton.amqp.messaging.Header;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.messaging.Target;
import org.apache.qpid.proton.amqp.transaction.Declare;
import org.apache.qpid.proton.amqp.transaction.Declared;
import org.apache.qpid.proton.amqp.transaction.Discharge;
import org.apache.qpid.proton.amqp.transaction.TransactionalState;
import org.apache.qpid.proton.amqp.transport.Attach;
import org.apache.qpid.proton.amqp.transport.Begin;
import org.apache.qpid.proton.amqp.transport.Close;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.apache.qpid.proton.amqp.transport.Detach;
import org.apache.qpid.proton.amqp.transport.Disposition;
import org.apache.qpid.proton.amqp.transport.Flow;
import org.apache.qpid.proton.amqp.transport.Open;
import org.apache.qpid.proton.amqp.transport.Role;
import org.apache.qpid.proton.amqp.transport.Transfer;
import org.apache.qpid.proton.codec.AMQPDefinedTypes;
import org.apache.qpid.proton.codec.DecoderImpl;
import org.apache.qpid.proton.codec.EncoderImpl;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Exchanges AMQP frames on one session, with another codec than the plugin's. Its sends wait for
 * credit and for the node's session window. Not thread-safe.
 */
public final class AmqpClient implements AutoCloseable {
    private static final int FRAME_BYTES = 16_384;

    public final Socket socket;
    private final DataInputStream in;
    private final DecoderImpl decoder = new DecoderImpl();
    private final EncoderImpl encoder = new EncoderImpl(decoder);
    private final Open nodeOpen;

    /** The links on which this client sends, by the node's handle. */
    private final Map<UnsignedInteger, SendingLink> sending = new HashMap<>();

    /** The frames that arrived while a send was waiting. */
    private final Deque<Frame> unread = new ArrayDeque<>();

    /** The channel of the frames that are written from now on. */
    int channel;

    /** Whether the next flow is returned even if it concerns only sends. */
    private boolean awaitsFlow;

    private byte[] payload = new byte[0];
    private int window;
    private int handles;
    private int sentDeliveries;
    private int sentTransfers;
    private int readTransfers;
    private long transfersMax;

    @SuppressWarnings("ArrayRecordComponent")
    private record Frame(Object performative, byte[] payload) {}

    private static final class SendingLink {
        final int handle;
        long sent;
        long sentMax;

        SendingLink(int handle) {
            this.handle = handle;
        }
    }

    @SuppressWarnings("ArrayRecordComponent")
    public record Received(UnsignedInteger id, byte[] bytes, List<Object> sections) {
        <T> T section(Class<T> type) {
            return sections.stream()
                    .filter(type::isInstance)
                    .map(type::cast)
                    .findFirst()
                    .orElseThrow();
        }

        public Object value() {
            return section(AmqpValue.class).getValue();
        }

        int earlierDeliveries() {
            return section(Header.class).getDeliveryCount().intValue();
        }
    }

    /** Opens a connection without SASL, and a session that accepts a number of transfers. */
    public AmqpClient(int port, int window) throws IOException {
        this(port, window, _ -> {});
    }

    /** Opens a connection with an open frame that the caller may change. */
    public AmqpClient(int port, int window, Consumer<Open> onOpen) throws IOException {
        AMQPDefinedTypes.registerAllTypes(decoder, encoder);
        this.window = window;
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(20_000);
        socket.setTcpNoDelay(true);
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        socket.getOutputStream().write(new byte[] {'A', 'M', 'Q', 'P', 0, 1, 0, 0});
        Open open = new Open();
        open.setContainerId(UUID.randomUUID().toString());
        open.setMaxFrameSize(uint(FRAME_BYTES));
        onOpen.accept(open);
        write(open);
        begin();
        in.skipNBytes(8);
        nodeOpen = expect(Open.class);
    }

    void begin() throws IOException {
        Begin begin = new Begin();
        begin.setNextOutgoingId(uint(0));
        begin.setIncomingWindow(uint(window));
        begin.setOutgoingWindow(uint(Integer.MAX_VALUE));
        write(begin);
    }

    public Open nodeOpen() {
        return nodeOpen;
    }

    static UnsignedInteger uint(long number) {
        return UnsignedInteger.valueOf(number);
    }

    /** Attaches a link to a source, a target or a coordinator, and returns its handle. */
    public int attach(Object terminus) throws IOException {
        if (handles == 0) {
            transfersMax =
                    Math.max(transfersMax, expect(Begin.class).getIncomingWindow().longValue());
        }
        Attach attach = new Attach();
        attach.setName("link" + handles);
        attach.setHandle(uint(handles));
        attach.setRole(terminus instanceof Source ? Role.RECEIVER : Role.SENDER);
        attach.setSource(terminus instanceof Source source ? source : new Source());
        attach.setTarget(
                terminus instanceof org.apache.qpid.proton.amqp.transport.Target target
                        ? target
                        : new Target());
        attach.setInitialDeliveryCount(uint(0));
        write(attach);
        Attach answer = expect(Attach.class);
        if (answer.getTarget() != null && attach.getRole() == Role.SENDER) {
            sending.put(answer.getHandle(), new SendingLink(handles));
            awaitCredit(handles);
        }
        return handles++;
    }

    /** Waits until a link may send, and returns its credit. */
    public long awaitCredit(int handle) throws IOException {
        SendingLink link = sendingLink(handle);
        while (link.sent >= link.sentMax) {
            readFrame();
        }
        return link.sentMax - link.sent;
    }

    private SendingLink sendingLink(int handle) {
        return sending.values().stream()
                .filter(link -> link.handle == handle)
                .findFirst()
                .orElseThrow();
    }

    public int sender(String address) throws IOException {
        Target target = new Target();
        target.setAddress(address);
        return attach(target);
    }

    public int receiver(String address) throws IOException {
        Source source = new Source();
        source.setAddress(address);
        return attach(source);
    }

    void setWindow(int transfers) {
        window = transfers;
    }

    /** Sets the credit of a link on which a number of messages have arrived. */
    public void flow(int handle, int received, int credit, boolean drains) throws IOException {
        Flow flow = newFlow(handle, received, credit);
        flow.setDrain(drains);
        write(flow);
    }

    /** Asks for the node's state of a link. */
    Flow echo(int handle, int count, int credit) throws IOException {
        Flow flow = newFlow(handle, count, credit);
        flow.setEcho(true);
        write(flow);
        awaitsFlow = true;
        return expect(Flow.class);
    }

    private Flow newFlow(int handle, int received, int credit) {
        Flow flow = new Flow();
        flow.setNextIncomingId(uint(readTransfers));
        flow.setIncomingWindow(uint(window));
        flow.setNextOutgoingId(uint(sentTransfers));
        flow.setOutgoingWindow(uint(Integer.MAX_VALUE));
        flow.setHandle(uint(handle));
        flow.setDeliveryCount(uint(received));
        flow.setLinkCredit(uint(credit));
        return flow;
    }

    public byte[] encode(Object... values) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (Object value : values) {
            ByteBuffer buffer =
                    ByteBuffer.allocate(
                            FRAME_BYTES
                                    + (value instanceof Data data
                                            ? data.getValue().getLength()
                                            : 0));
            encoder.setByteBuffer(buffer);
            encoder.writeObject(value);
            all.write(buffer.array(), 0, buffer.position());
        }
        return all.toByteArray();
    }

    /** Sends a message, and returns its outcome. */
    public DeliveryState send(int handle, DeliveryState state, byte[] message) throws IOException {
        transfer(handle, message, first -> first.setState(state), _ -> {});
        return expect(Disposition.class).getState();
    }

    public void send(int handle, Object... sections) throws IOException {
        assertInstanceOf(Accepted.class, send(handle, null, encode(sections)));
    }

    /** Writes the transfers of a message, whose first and last one the caller may change. */
    public void transfer(
            int handle, byte[] message, Consumer<Transfer> onFirst, Consumer<Transfer> onLast)
            throws IOException {
        awaitCredit(handle);
        sendingLink(handle).sent++;
        int step = FRAME_BYTES / 2;
        for (int from = 0; from < message.length; from += step) {
            while (sentTransfers >= transfersMax) {
                readFrame();
            }
            Transfer transfer = new Transfer();
            transfer.setHandle(uint(handle));
            transfer.setMore(from + step < message.length);
            if (from == 0) {
                transfer.setDeliveryId(uint(sentDeliveries));
                transfer.setDeliveryTag(new Binary(new byte[] {(byte) sentDeliveries++}));
                transfer.setMessageFormat(uint(0));
                onFirst.accept(transfer);
            }
            if (!transfer.getMore()) {
                onLast.accept(transfer);
            }
            sentTransfers++;
            writeFrame(
                    encode(transfer),
                    Arrays.copyOfRange(message, from, Math.min(message.length, from + step)));
        }
    }

    /** Declares a transaction, and returns the state that accepts a delivery in it. */
    TransactionalState declare(int coordinator) throws IOException {
        Declared declared =
                (Declared) send(coordinator, null, encode(new AmqpValue(new Declare())));
        TransactionalState within = new TransactionalState();
        within.setTxnId(declared.getTxnId());
        within.setOutcome(Accepted.getInstance());
        return within;
    }

    DeliveryState commit(int coordinator, TransactionalState within) throws IOException {
        Discharge commit = new Discharge();
        commit.setTxnId(within.getTxnId());
        return send(coordinator, null, encode(new AmqpValue(commit)));
    }

    void detach(int handle) throws IOException {
        Detach detach = new Detach();
        detach.setHandle(uint(handle));
        write(detach);
    }

    public Received receive() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        Transfer first = expect(Transfer.class);
        bytes.writeBytes(payload);
        for (Transfer last = first; last.getMore(); bytes.writeBytes(payload)) {
            last = expect(Transfer.class);
        }
        ByteBuffer buffer = ByteBuffer.wrap(bytes.toByteArray());
        decoder.setByteBuffer(buffer);
        List<Object> sections = new ArrayList<>();
        while (buffer.hasRemaining()) {
            sections.add(decoder.readObject());
        }
        return new Received(first.getDeliveryId(), buffer.array(), sections);
    }

    public void settle(Received message, DeliveryState state) throws IOException {
        Disposition disposition = new Disposition();
        disposition.setRole(Role.RECEIVER);
        disposition.setFirst(message.id);
        disposition.setState(state);
        disposition.setSettled(true);
        write(disposition);
    }

    void write(Object performative) throws IOException {
        writeFrame(encode(performative), new byte[0]);
    }

    void writeFrame(byte[] performative, byte[] content) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(8 + performative.length + content.length);
        socket.getOutputStream()
                .write(
                        frame.putInt(frame.capacity())
                                .putInt(2 << 24 | channel)
                                .put(performative)
                                .put(content)
                                .array());
    }

    /** Returns the next frame, other than a heartbeat or a flow that concerns only sends. */
    public <T> T expect(Class<T> type) throws IOException {
        while (unread.isEmpty()) {
            readFrame();
        }
        payload = unread.element().payload;
        Object performative = unread.remove().performative;
        readTransfers += performative instanceof Transfer ? 1 : 0;
        return assertInstanceOf(type, performative, performative::toString);
    }

    private void readFrame() throws IOException {
        ByteBuffer frame = ByteBuffer.wrap(in.readNBytes(in.readInt() - 4)).position(4);
        if (!frame.hasRemaining()) {
            return;
        }
        decoder.setByteBuffer(frame);
        Object performative = decoder.readObject();
        if (performative instanceof Flow flow) {
            transfersMax = orZero(flow.getNextIncomingId()) + flow.getIncomingWindow().longValue();
            SendingLink link = sending.get(flow.getHandle());
            if (link != null) {
                link.sentMax = orZero(flow.getDeliveryCount()) + flow.getLinkCredit().longValue();
            }
            if (!awaitsFlow && (link != null || flow.getHandle() == null)) {
                return;
            }
            awaitsFlow = false;
        }
        unread.add(
                new Frame(
                        performative,
                        Arrays.copyOfRange(frame.array(), frame.position(), frame.limit())));
    }

    private static long orZero(UnsignedInteger number) {
        return number == null ? 0 : number.longValue();
    }

    /** Closes the connection in order, and waits for the response. */
    public void disconnect() throws IOException {
        write(new Close());
        assertNull(expect(Close.class).getError());
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
