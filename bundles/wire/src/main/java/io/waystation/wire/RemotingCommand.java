package io.waystation.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * One request or response. The fields of a received command are offsets into its header bytes and
 * stay readable after {@link #release}; only the body is reference-counted.
 *
 * <p>A command owns one reference to its body. Sending a command transfers that reference, even if
 * the send fails. A received request is released when its handler returns; a handler that needs the
 * body later calls {@link #retain} first and {@link #release} when done. A body is a slice of the
 * receive buffer and pins all of it (up to 64 KiB or the frame size), so copy data that is kept for
 * long. A command with an empty body needs no reference counting.
 *
 * <p>Not thread-safe: use it on one thread at a time, and publish it safely.
 */
public final class RemotingCommand {

    /**
     * The protocol version sent in every command, 5.3.3. Clients treat it as the broker's version.
     */
    public static final int VERSION = 479;

    /**
     * The maximum frame size, excluding the length prefix. Clients close the connection on a larger
     * frame.
     */
    public static final int FRAME_BYTES_MAX = 16 * 1024 * 1024;

    private static final int FLAG_RESPONSE = 1;
    private static final int FLAG_ONE_WAY = 2;

    private final FieldTable fields;
    private Serialization serialization = Serialization.JSON;
    private int code;
    private int language = Language.JAVA;
    private int version = VERSION;
    private int opaque;
    private int flag;
    private @Nullable String remark;
    private ByteBuf body = Unpooled.EMPTY_BUFFER;

    RemotingCommand(FieldTable fields) {
        this.fields = fields;
    }

    /**
     * Creates a request with a JSON header. The sending channel sets its correlation id ({@link
     * #opaque}).
     */
    public static RemotingCommand request(int code) {
        return request(code, Serialization.JSON);
    }

    /**
     * Creates a request with the given header serialisation. The sending channel sets its
     * correlation id ({@link #opaque}).
     */
    public static RemotingCommand request(int code, Serialization serialization) {
        RemotingCommand request = new RemotingCommand(new FieldTable());
        request.code = code;
        request.serialization = serialization;
        return request;
    }

    /**
     * Creates a response to this request, with the same serialisation. A response to a one-way
     * request is never sent.
     */
    public RemotingCommand response(int responseCode) {
        RemotingCommand response = new RemotingCommand(new FieldTable());
        response.code = responseCode;
        response.serialization = serialization;
        response.opaque = opaque;
        response.flag = FLAG_RESPONSE | (flag & FLAG_ONE_WAY);
        return response;
    }

    /** Creates a response to this request with a human-readable remark. */
    public RemotingCommand response(int responseCode, String responseRemark) {
        RemotingCommand response = response(responseCode);
        response.remark = responseRemark;
        return response;
    }

    public int code() {
        return code;
    }

    /** Returns the correlation id that matches a response to its request. */
    public int opaque() {
        return opaque;
    }

    /** Returns the sender's protocol version; see {@link #VERSION}. */
    public int version() {
        return version;
    }

    /** Returns the sender's language; see {@link Language}. */
    public int language() {
        return language;
    }

    public Serialization serialization() {
        return serialization;
    }

    public boolean isResponse() {
        return (flag & FLAG_RESPONSE) != 0;
    }

    /** Returns whether this is a one-way request, or the response to one. */
    public boolean isOneWay() {
        return (flag & FLAG_ONE_WAY) != 0;
    }

    public @Nullable String remark() {
        return remark;
    }

    /** Makes this request one-way. */
    public RemotingCommand asOneWay() {
        flag |= FLAG_ONE_WAY;
        return this;
    }

    /** Sets the correlation id. Called by the sending channel. */
    public RemotingCommand withOpaque(int number) {
        opaque = number;
        return this;
    }

    /** Sets the free-text remark. */
    public RemotingCommand withRemark(String text) {
        remark = text;
        return this;
    }

    /** Returns the body without retaining it. It is valid until {@link #release}. */
    public ByteBuf body() {
        return body;
    }

    public int bodyLength() {
        return body.readableBytes();
    }

    /** Sets the body and takes over the caller's reference; the old body is released. */
    public RemotingCommand withBody(ByteBuf newBody) {
        ByteBuf old = body;
        body = newBody;
        old.release();
        return this;
    }

    /** Sets a body that is not pooled. The array is not copied. */
    public RemotingCommand withBody(byte[] newBody) {
        return withBody(Unpooled.wrappedBuffer(newBody));
    }

    /** Returns a copy of the body's bytes. */
    public byte[] bodyBytes() {
        byte[] bytes = new byte[body.readableBytes()];
        body.getBytes(body.readerIndex(), bytes);
        return bytes;
    }

    /** Adds a reference to the body. */
    public RemotingCommand retain() {
        body.retain();
        return this;
    }

    /** Releases a reference to the body. The fields stay readable. */
    public void release() {
        body.release();
    }

    public boolean has(String field) {
        return fields.find(field) >= 0;
    }

    /**
     * Returns a field's value as text.
     *
     * @throws FieldException if the field is missing
     */
    public String requiredText(String field) {
        return fields.value(required(field));
    }

    public @Nullable String optionalText(String field) {
        int at = fields.find(field);
        return at < 0 ? null : fields.value(at);
    }

    public String optionalText(String field, String ifMissing) {
        int at = fields.find(field);
        return at < 0 ? ifMissing : fields.value(at);
    }

    /**
     * Returns a field's value as a 32-bit integer.
     *
     * @throws FieldException if the field is missing or not a decimal 32-bit integer
     */
    public int requiredInt(String field) {
        return intAt(required(field), field);
    }

    /**
     * Returns a field's value as a 32-bit integer, or {@code ifMissing}.
     *
     * @throws FieldException if the field is present but not a decimal 32-bit integer
     */
    public int optionalInt(String field, int ifMissing) {
        int at = fields.find(field);
        return at < 0 ? ifMissing : intAt(at, field);
    }

    /**
     * Returns a field's value as a 64-bit integer.
     *
     * @throws FieldException if the field is missing or not a decimal 64-bit integer
     */
    public long requiredLong(String field) {
        return longAt(required(field), field);
    }

    /**
     * Returns a field's value as a 64-bit integer, or {@code ifMissing}.
     *
     * @throws FieldException if the field is present but not a decimal 64-bit integer
     */
    public long optionalLong(String field, long ifMissing) {
        int at = fields.find(field);
        return at < 0 ? ifMissing : longAt(at, field);
    }

    /**
     * Returns a field's value as a boolean; 1 and 0 are also accepted.
     *
     * @throws FieldException if the field is missing or not a boolean
     */
    public boolean requiredBoolean(String field) {
        return fields.booleanValue(required(field), field);
    }

    /**
     * Returns a field's value as a boolean, or {@code ifMissing}; 1 and 0 are also accepted.
     *
     * @throws FieldException if the field is present but not a boolean
     */
    public boolean optionalBoolean(String field, boolean ifMissing) {
        int at = fields.find(field);
        return at < 0 ? ifMissing : fields.booleanValue(at, field);
    }

    /**
     * Returns a field's UTF-8 bytes without copying, or an empty buffer if it is missing. The
     * caller must not modify them.
     */
    public ByteBuffer optionalBytes(String field) {
        int at = fields.find(field);
        return at < 0 ? ByteBuffer.allocate(0) : fields.valueBytes(at);
    }

    /** Visits every field in header order, including each occurrence of a repeated name. */
    public void forEachField(FieldVisitor visitor) {
        for (int i = 0; i < fields.count(); i++) {
            visitor.field(fields.name(i), fields.value(i));
        }
    }

    private int required(String field) {
        int at = fields.find(field);
        if (at < 0) {
            throw FieldException.missing(field);
        }
        return at;
    }

    private int intAt(int at, String field) {
        return (int) fields.longValue(at, field, "an int", Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private long longAt(int at, String field) {
        return fields.longValue(at, field, "a long", Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public RemotingCommand add(String field, String value) {
        fields.add(field, value);
        return this;
    }

    /** Adds a field unless the value is null. */
    public RemotingCommand addIfPresent(String field, @Nullable String value) {
        return value == null ? this : add(field, value);
    }

    public RemotingCommand add(String field, long value) {
        fields.add(field, value);
        return this;
    }

    public RemotingCommand add(String field, boolean value) {
        return add(field, value ? "true" : "false");
    }

    /** Adds a field from UTF-8 bytes, without changing the buffer's position. */
    public RemotingCommand add(String field, ByteBuffer value) {
        fields.add(field, value);
        return this;
    }

    /** Removes all fields with the given name. */
    public RemotingCommand remove(String field) {
        fields.remove(field);
        return this;
    }

    FieldTable fields() {
        return fields;
    }

    int flag() {
        return flag;
    }

    /**
     * Returns the header flags to encode. For a response, only the bit that marks it as a response
     * is set.
     */
    int wireFlag() {
        return isResponse() ? FLAG_RESPONSE : flag;
    }

    void received(Serialization by, int newCode, int newFlag, int newOpaque) {
        serialization = by;
        code = newCode;
        flag = newFlag;
        opaque = newOpaque;
    }

    void sender(int newLanguage, int newVersion) {
        language = newLanguage;
        version = newVersion;
    }

    void remark(@Nullable String text) {
        remark = text;
    }

    @Override
    public String toString() {
        String kind = isResponse() ? "response " : isOneWay() ? "one-way " : "request ";
        String what = isResponse() ? ResponseCode.describe(code) : RequestCode.describe(code);
        return kind + what + " opaque=" + opaque + " body=" + body.readableBytes();
    }

    /** A callback that receives each header field. */
    public interface FieldVisitor {
        void field(String name, String value);
    }
}
