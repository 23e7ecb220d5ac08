package io.waystation.jmstests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.UUID;
import java.util.stream.Stream;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** A third-party {@link Xid} implementation, such as a transaction manager would supply. */
public record TestXid(String id) implements Xid {
    public TestXid() {
        this(UUID.randomUUID().toString());
    }

    @Override
    public int getFormatId() {
        return 4711;
    }

    @Override
    public byte[] getGlobalTransactionId() {
        return id.getBytes(UTF_8);
    }

    @Override
    public byte[] getBranchQualifier() {
        return new byte[] {0, -1};
    }

    public boolean isInDoubtAt(XAResource resource) throws XAException {
        return Stream.of(resource.recover(XAResource.TMSTARTRSCAN)).anyMatch(this::matches);
    }

    private boolean matches(Xid other) {
        return other.getFormatId() == getFormatId()
                && Arrays.equals(other.getGlobalTransactionId(), getGlobalTransactionId())
                && Arrays.equals(other.getBranchQualifier(), getBranchQualifier());
    }
}
