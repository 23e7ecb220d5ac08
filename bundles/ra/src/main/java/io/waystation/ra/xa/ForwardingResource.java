package io.waystation.ra.xa;

import org.jspecify.annotations.Nullable;

import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** Passes each call to an XA resource of the provider. */
@SuppressWarnings("ReferenceEquality") // identity is meant
abstract class ForwardingResource implements XAResource {
    /** A call to the provider's resource. */
    interface Call<T> {
        T on(XAResource target) throws XAException;
    }

    /** A call without a result. */
    interface Action {
        void on(XAResource target) throws XAException;
    }

    abstract <T> T call(Call<T> call) throws XAException;

    private void run(Action action) throws XAException {
        call(target -> {
            action.on(target);
            return true;
        });
    }

    @Override
    public void start(Xid xid, int flags) throws XAException {
        run(target -> target.start(xid, flags));
    }

    @Override
    public void end(Xid xid, int flags) throws XAException {
        run(target -> target.end(xid, flags));
    }

    @Override
    public int prepare(Xid xid) throws XAException {
        return call(target -> target.prepare(xid));
    }

    @Override
    public void commit(Xid xid, boolean onePhase) throws XAException {
        run(target -> target.commit(xid, onePhase));
    }

    @Override
    public void rollback(Xid xid) throws XAException {
        run(target -> target.rollback(xid));
    }

    @Override
    public void forget(Xid xid) throws XAException {
        run(target -> target.forget(xid));
    }

    @Override
    public Xid[] recover(int flags) throws XAException {
        return call(target -> target.recover(flags));
    }

    @Override
    public int getTransactionTimeout() throws XAException {
        return call(XAResource::getTransactionTimeout);
    }

    @Override
    public boolean setTransactionTimeout(int seconds) throws XAException {
        return call(target -> target.setTransactionTimeout(seconds));
    }

    /**
     * Gives each session a branch of its own. A session's work reaches the broker when its
     * association ends, so a shared branch would be safe only if the server ended all of its
     * associations before it prepared the branch.
     */
    @Override
    public final boolean isSameRM(@Nullable XAResource other) {
        return other == this;
    }
}
