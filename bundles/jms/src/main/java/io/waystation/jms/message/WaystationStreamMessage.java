package io.waystation.jms.message;

import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsValues;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

import javax.jms.JMSException;
import javax.jms.MessageEOFException;
import javax.jms.MessageFormatException;
import javax.jms.StreamMessage;

/**
 * A message whose body is a sequence of typed values. A read that fails does not advance. Not
 * thread-safe.
 */
public final class WaystationStreamMessage extends WaystationMessage implements StreamMessage {

    private final List<@Nullable Object> values = new ArrayList<>();
    private int position;

    /**
     * The unread part of the byte array that {@link #readBytes} is returning in pieces. It is null
     * once that method has reported the end of the array.
     */
    private @Nullable ByteBuffer openArray;

    static WaystationStreamMessage decode(byte[] body) {
        WaystationStreamMessage message = new WaystationStreamMessage();
        message.values.addAll(JmsValues.decodeList(body));
        return message;
    }

    @Override
    int bodyType() {
        return JmsBodyType.STREAM;
    }

    @Override
    byte[] encodeBody() {
        return JmsValues.encodeList(values);
    }

    @Override
    Object bodyValue() throws MessageFormatException {
        throw new MessageFormatException(
                "The body of a StreamMessage cannot be read as one object");
    }

    @Override
    public void reset() {
        makeBodyReadOnly();
        position = 0;
        openArray = null;
    }

    @Override
    public void clearBody() {
        reset();
        super.clearBody();
        values.clear();
    }

    @Override
    public boolean readBoolean() throws JMSException {
        boolean value = Conversions.toBoolean(peek());
        advance();
        return value;
    }

    @Override
    public byte readByte() throws JMSException {
        byte value = Conversions.toByte(peek());
        advance();
        return value;
    }

    @Override
    public short readShort() throws JMSException {
        short value = Conversions.toShort(peek());
        advance();
        return value;
    }

    @Override
    public char readChar() throws JMSException {
        char value = Conversions.toChar(peek());
        advance();
        return value;
    }

    @Override
    public int readInt() throws JMSException {
        int value = Conversions.toInt(peek());
        advance();
        return value;
    }

    @Override
    public long readLong() throws JMSException {
        long value = Conversions.toLong(peek());
        advance();
        return value;
    }

    @Override
    public float readFloat() throws JMSException {
        float value = Conversions.toFloat(peek());
        advance();
        return value;
    }

    @Override
    public double readDouble() throws JMSException {
        double value = Conversions.toDouble(peek());
        advance();
        return value;
    }

    @Override
    public @Nullable String readString() throws JMSException {
        String value = Conversions.toString(peek());
        advance();
        return value;
    }

    @Override
    public @Nullable Object readObject() throws JMSException {
        Object value = Conversions.copy(peek());
        advance();
        return value;
    }

    @Override
    public int readBytes(byte[] buffer) throws JMSException {
        ByteBuffer rest = openArray;
        if (rest == null) {
            byte[] array = Conversions.toBytes(peek());
            advance();
            if (array == null || array.length == 0) {
                return array == null ? -1 : 0;
            }
            rest = ByteBuffer.wrap(array);
        } else if (!rest.hasRemaining()) {
            openArray = null;
            return -1;
        }
        int count = Math.min(buffer.length, rest.remaining());
        rest.get(buffer, 0, count);
        openArray = count < buffer.length ? null : rest;
        return count;
    }

    private @Nullable Object peek() throws JMSException {
        checkBodyReadable();
        if (openArray != null && openArray.hasRemaining()) {
            throw new MessageFormatException(
                    "The current byte array must be read to its end first");
        }
        if (position == values.size()) {
            throw new MessageEOFException("The message has no more values");
        }
        return values.get(position);
    }

    private void advance() {
        position++;
        openArray = null;
    }

    @Override
    public void writeBoolean(boolean value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeByte(byte value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeShort(short value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeChar(char value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeInt(int value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeLong(long value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeFloat(float value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeDouble(double value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeString(@Nullable String value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeBytes(byte[] value) throws JMSException {
        writeObject(value);
    }

    @Override
    public void writeBytes(byte[] value, int offset, int length) throws JMSException {
        checkBodyWritable();
        values.add(Conversions.slice(value, offset, length));
    }

    @Override
    public void writeObject(@Nullable Object value) throws JMSException {
        checkBodyWritable();
        Conversions.checkBodyValue(value);
        values.add(Conversions.copy(value));
    }
}
