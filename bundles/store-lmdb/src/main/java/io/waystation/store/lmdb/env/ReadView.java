package io.waystation.store.lmdb.env;

import org.lmdbjava.Dbi;
import org.lmdbjava.Txn;

import java.nio.ByteBuffer;

/**
 * A read transaction, which sees a consistent snapshot of an environment and keeps the environment
 * mapped until it is closed. Instances are pooled and reused.
 */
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
        environment.returnToPool(this);
    }
}
