package io.waystation.jms.session;

import io.netty.buffer.ByteBufUtil;
import io.waystation.jms.error.BrokerErrors;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.nio.ByteBuffer;
import java.util.Arrays;

import javax.transaction.xa.XAException;
import javax.transaction.xa.Xid;

/** An {@link Xid} in the encoding of {@link JmsField#XID}, compared by value. Immutable. */
final class BranchId implements Xid, Serializable {

    private static final long serialVersionUID = 1L;
    private static final int HEADER_BYTES = Integer.BYTES + 1;

    private final byte[] encoded;

    BranchId(byte[] encoded) {
        this.encoded = encoded;
    }

    static BranchId of(@Nullable Xid xid) throws XAException {
        if (xid == null) {
            throw BrokerErrors.xaException(XAException.XAER_INVAL, "The Xid must not be null");
        }
        byte[] global = xid.getGlobalTransactionId();
        byte[] branch = xid.getBranchQualifier();
        if (global == null
                || branch == null
                || global.length > MAXGTRIDSIZE
                || branch.length > MAXBQUALSIZE) {
            throw BrokerErrors.xaException(
                    XAException.XAER_INVAL,
                    "An Xid needs a global ID and a branch qualifier of up to 64 bytes each");
        }
        byte[] encoded = new byte[HEADER_BYTES + global.length + branch.length];
        ByteBuffer.wrap(encoded)
                .putInt(xid.getFormatId())
                .put((byte) global.length)
                .put(global)
                .put(branch);
        return new BranchId(encoded);
    }

    JmsFields toFields() {
        return addTo(new JmsFields());
    }

    JmsFields addTo(JmsFields fields) {
        return fields.with(JmsField.XID, encoded);
    }

    @Override
    public int getFormatId() {
        return ByteBuffer.wrap(encoded).getInt();
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return Arrays.copyOfRange(encoded, HEADER_BYTES, qualifierStart());
    }

    @Override
    public byte[] getBranchQualifier() {
        return Arrays.copyOfRange(encoded, qualifierStart(), encoded.length);
    }

    private int qualifierStart() {
        return HEADER_BYTES + encoded[Integer.BYTES];
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof BranchId && Arrays.equals(encoded, ((BranchId) other).encoded);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(encoded);
    }

    @Override
    public String toString() {
        return getFormatId()
                + ":"
                + ByteBufUtil.hexDump(getGlobalTransactionId())
                + ":"
                + ByteBufUtil.hexDump(getBranchQualifier());
    }
}
