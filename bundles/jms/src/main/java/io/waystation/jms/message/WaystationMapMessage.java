package io.waystation.jms.message;

import io.waystation.wire.jms.JmsBodyType;
import io.waystation.wire.jms.JmsValues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.LinkedHashMap;
import java.util.Map;

import javax.jms.JMSException;
import javax.jms.MapMessage;

/** A message whose body is a set of named values. Not thread-safe. */
public final class WaystationMapMessage extends WaystationMessage implements MapMessage {

    private final Map<String, @Nullable Object> entries = new LinkedHashMap<>();

    static WaystationMapMessage decode(byte[] body) {
        WaystationMapMessage message = new WaystationMapMessage();
        message.entries.putAll(JmsValues.decodeMap(body));
        return message;
    }

    @Override
    int bodyType() {
        return JmsBodyType.MAP;
    }

    @Override
    byte[] encodeBody() {
        return JmsValues.encodeMap(entries);
    }

    @Override
    @Nullable Object bodyValue() {
        Map<String, @Nullable Object> copy = new LinkedHashMap<>();
        entries.forEach((name, value) -> copy.put(name, Conversions.copy(value)));
        return copy.isEmpty() ? null : copy;
    }

    @Override
    boolean isAssignable(Object body, Class<?> target) {
        return target.isAssignableFrom(Map.class);
    }

    @Override
    public void clearBody() {
        super.clearBody();
        entries.clear();
    }

    @Override
    public Enumeration<String> getMapNames() {
        return Collections.enumeration(new ArrayList<>(entries.keySet()));
    }

    @Override
    public boolean itemExists(String name) {
        return entries.containsKey(name);
    }

    @Override
    public boolean getBoolean(String name) throws JMSException {
        return Conversions.toBoolean(getObject(name));
    }

    @Override
    public byte getByte(String name) throws JMSException {
        return Conversions.toByte(getObject(name));
    }

    @Override
    public short getShort(String name) throws JMSException {
        return Conversions.toShort(getObject(name));
    }

    @Override
    public char getChar(String name) throws JMSException {
        return Conversions.toChar(getObject(name));
    }

    @Override
    public int getInt(String name) throws JMSException {
        return Conversions.toInt(getObject(name));
    }

    @Override
    public long getLong(String name) throws JMSException {
        return Conversions.toLong(getObject(name));
    }

    @Override
    public float getFloat(String name) throws JMSException {
        return Conversions.toFloat(getObject(name));
    }

    @Override
    public double getDouble(String name) throws JMSException {
        return Conversions.toDouble(getObject(name));
    }

    @Override
    public @Nullable String getString(String name) throws JMSException {
        return Conversions.toString(getObject(name));
    }

    @Override
    public byte @Nullable [] getBytes(String name) throws JMSException {
        return Conversions.toBytes(getObject(name));
    }

    @Override
    public @Nullable Object getObject(String name) {
        return Conversions.copy(entries.get(name));
    }

    @Override
    public void setBoolean(String name, boolean value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setByte(String name, byte value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setShort(String name, short value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setChar(String name, char value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setInt(String name, int value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setLong(String name, long value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setFloat(String name, float value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setDouble(String name, double value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setString(String name, @Nullable String value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setBytes(String name, byte @Nullable [] value) throws JMSException {
        setObject(name, value);
    }

    @Override
    public void setBytes(String name, byte[] value, int offset, int length) throws JMSException {
        Conversions.checkName(name);
        checkBodyWritable();
        entries.put(name, Conversions.slice(value, offset, length));
    }

    @Override
    public void setObject(String name, @Nullable Object value) throws JMSException {
        Conversions.checkName(name);
        checkBodyWritable();
        Conversions.checkBodyValue(value);
        entries.put(name, Conversions.copy(value));
    }
}
