package io.waystation.internal.settings.catalog;

/** Byte size units for declaring the ranges and defaults of settings. */
final class Sizes {

    static final long KIB = 1L << 10;
    static final long MIB = 1L << 20;
    static final long GIB = 1L << 30;
    static final long TIB = 1L << 40;

    private Sizes() {}
}
