package io.waystation.internal.call;

/** A request or response without content. */
public record None() {
    public static final None NONE = new None();
}
