package io.waystation.jms.destination;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;

import javax.jms.Destination;
import javax.jms.Queue;
import javax.naming.Reference;
import javax.naming.Referenceable;
import javax.naming.StringRefAddr;

/** A destination, identified by its domain and name. The name is validated on use. Immutable. */
public abstract class WaystationDestination implements Destination, Referenceable, Serializable {

    private static final long serialVersionUID = 1L;

    final String name;

    WaystationDestination(String name) {
        this.name = requireNonNull(name, "name");
    }

    @Override
    public final Reference getReference() {
        return new Reference(
                getClass().getName(),
                new StringRefAddr("physicalName", name),
                "io.waystation.jms.WaystationObjectFactory",
                null);
    }

    @Override
    public final boolean equals(@Nullable Object other) {
        return other instanceof WaystationDestination
                && (this instanceof Queue) == (other instanceof Queue)
                && name.equals(((WaystationDestination) other).name);
    }

    @Override
    public final int hashCode() {
        return name.hashCode();
    }

    @Override
    public final String toString() {
        return name;
    }
}
