package io.waystation.jms.message;

import static io.waystation.jms.error.JmsExceptions.linked;

import static java.util.Objects.requireNonNull;

import io.waystation.wire.jms.JmsBodyType;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

import javax.jms.BytesMessage;
import javax.jms.JMSException;
import javax.jms.MessageEOFException;
import javax.jms.MessageFormatException;

/** A message whose body is uninterpreted bytes, sent as they are. Not thread-safe. */
public final class WaystationBytesMessage extends WaystationMessage implements BytesMessage {

    private static final byte[] EMPTY = {};

    /** The body in write-only mode; otherwise null. */
    private @Nullable ByteArrayOutputStream written;

    /** The body in read-only mode; the array is never modified. */
    private ByteBuffer readable = ByteBuffer.wrap(EMPTY);

    public WaystationBytesMessage() {
        written = new ByteArrayOutputStream();
    }

    WaystationBytesMessage(byte[] body) {
        readable = ByteBuffer.wrap(body);
        makeBodyReadOnly();
    }

    @Override
    int bodyType() {
        return JmsBodyType.BYTES;
    }

    @Override
    byte[] encodeBody() {
        return written == null ? readable.array() : written.toByteArray();
    }

    @Override
    @Nullable Object bodyValue() {
        byte[] body = encodeBody();
        return body.length == 0 ? null : body.clone();
    }

    @Override
    public <T> @Nullable T getBody(Class<T> target) throws JMSException {
        reset();
        return super.getBody(target);
    }

    @Override
    public void reset() {
        readable = ByteBuffer.wrap(encodeBody());
        written = null;
        makeBodyReadOnly();
    }

    @Override
    public void clearBody() {
        super.clearBody();
        written = new ByteArrayOutputStream();
        readable = ByteBuffer.wrap(EMPTY);
    }

    @Override
    public long getBodyLength() throws JMSException {
        return require(0).capacity();
    }

    @Override
    public boolean readBoolean() throws JMSException {
        return readByte() != 0;
    }

    @Override
    public byte readByte() throws JMSException {
        return require(Byte.BYTES).get();
    }

    @Override
    public int readUnsignedByte() throws JMSException {
        return Byte.toUnsignedInt(readByte());
    }

    @Override
    public int readUnsignedShort() throws JMSException {
        return Short.toUnsignedInt(readShort());
    }

    @Override
    public char readChar() throws JMSException {
        return require(Character.BYTES).getChar();
    }

    @Override
    public int readInt() throws JMSException {
        return require(Integer.BYTES).getInt();
    }

    @Override
    public short readShort() throws JMSException {
        return require(Short.BYTES).getShort();
    }

    @Override
    public long readLong() throws JMSException {
        return require(Long.BYTES).getLong();
    }

    @Override
    public float readFloat() throws JMSException {
        return require(Float.BYTES).getFloat();
    }

    @Override
    public double readDouble() throws JMSException {
        return require(Double.BYTES).getDouble();
    }

    @Override
    public String readUTF() throws JMSException {
        int start = readable.position();
        int length = Short.BYTES + Short.toUnsignedInt(require(Short.BYTES).getShort(start));
        InputStream encoded = new ByteArrayInputStream(require(length).array(), start, length);
        try {
            String value = new DataInputStream(encoded).readUTF();
            readable.position(start + length);
            return value;
        } catch (IOException e) {
            throw linked(new MessageFormatException("The bytes are not modified UTF-8"), e);
        }
    }

    @Override
    public int readBytes(byte[] value) throws JMSException {
        checkBodyReadable();
        return readBytes(value, value.length);
    }

    @Override
    public int readBytes(byte[] value, int length) throws JMSException {
        checkBodyReadable();
        if (length < 0 || length > value.length) {
            throw new IndexOutOfBoundsException(
                    "Cannot read " + length + " bytes into an array of " + value.length);
        }
        if (!readable.hasRemaining()) {
            return -1;
        }
        int count = Math.min(length, readable.remaining());
        readable.get(value, 0, count);
        return count;
    }

    private ByteBuffer require(int bytes) throws JMSException {
        checkBodyReadable();
        if (readable.remaining() < bytes) {
            throw new MessageEOFException("Unexpected end of the message body");
        }
        return readable;
    }

    @Override
    public void writeBoolean(boolean value) throws JMSException {
        write(out -> out.writeBoolean(value));
    }

    @Override
    public void writeByte(byte value) throws JMSException {
        write(out -> out.writeByte(value));
    }

    @Override
    public void writeShort(short value) throws JMSException {
        write(out -> out.writeShort(value));
    }

    @Override
    public void writeChar(char value) throws JMSException {
        write(out -> out.writeChar(value));
    }

    @Override
    public void writeInt(int value) throws JMSException {
        write(out -> out.writeInt(value));
    }

    @Override
    public void writeLong(long value) throws JMSException {
        write(out -> out.writeLong(value));
    }

    @Override
    public void writeFloat(float value) throws JMSException {
        write(out -> out.writeFloat(value));
    }

    @Override
    public void writeDouble(double value) throws JMSException {
        write(out -> out.writeDouble(value));
    }

    @Override
    public void writeUTF(String value) throws JMSException {
        write(out -> out.writeUTF(value));
    }

    @Override
    public void writeBytes(byte[] value) throws JMSException {
        write(out -> out.write(value));
    }

    @Override
    public void writeBytes(byte[] value, int offset, int length) throws JMSException {
        write(out -> out.write(value, offset, length));
    }

    @Override
    public void writeObject(Object value) throws JMSException {
        checkBodyWritable();
        requireNonNull(value, "A BytesMessage cannot hold null");
        if (value instanceof Boolean) {
            writeBoolean((Boolean) value);
        } else if (value instanceof Byte) {
            writeByte((Byte) value);
        } else if (value instanceof Short) {
            writeShort((Short) value);
        } else if (value instanceof Character) {
            writeChar((Character) value);
        } else if (value instanceof Integer) {
            writeInt((Integer) value);
        } else if (value instanceof Long) {
            writeLong((Long) value);
        } else if (value instanceof Float) {
            writeFloat((Float) value);
        } else if (value instanceof Double) {
            writeDouble((Double) value);
        } else if (value instanceof String) {
            writeUTF((String) value);
        } else if (value instanceof byte[]) {
            writeBytes((byte[]) value);
        } else {
            throw Conversions.unsupported(value);
        }
    }

    private void write(Write write) throws JMSException {
        checkBodyWritable();
        try {
            write.to(new DataOutputStream(written));
        } catch (IOException e) {
            throw linked(
                    new MessageFormatException("Cannot write the value: " + e.getMessage()), e);
        }
    }

    private interface Write {
        void to(DataOutputStream out) throws IOException;
    }
}
