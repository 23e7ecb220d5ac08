package io.waystation.store.lmdb.env;

import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

import java.nio.ByteBuffer;

/** One moment of an environment; keeps it mapped until it is closed. Used again by its pool. */
public final class ReadView extends View {
    private final Environment environment;

    ReadView(Environment environment, Dbi<ByteBuffer> database, Txn<ByteBuffer> txn) {
        super(environment.guard(), database, txn);
        this.environment = environment;
    }

    void renew() {
        txn.renew();
        cursor.renew(txn);
    }

    void reset() {
        txn.reset();
    }

    void free() {
        cursor.close();
        txn.close();
    }

    @Override
    public void close() {
        environment.giveBack(this);
    }
}
