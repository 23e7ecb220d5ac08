package io.waystation.wire.header;

import io.waystation.wire.RemotingCommand;

import org.jspecify.annotations.Nullable;

/** Header of PUT_KV_CONFIG, GET_KV_CONFIG, DELETE_KV_CONFIG and GET_KVLIST_BY_NAMESPACE. */
public final class KvRequestHeader {

    private final String namespace;
    private final @Nullable String key;
    private final @Nullable String value;

    private KvRequestHeader(RemotingCommand in) {
        namespace = in.requiredText("namespace");
        key = in.optionalText("key");
        value = in.optionalText("value");
    }

    public static KvRequestHeader decode(RemotingCommand request) {
        return new KvRequestHeader(request);
    }

    public String namespace() {
        return namespace;
    }

    public @Nullable String key() {
        return key;
    }

    public @Nullable String value() {
        return value;
    }
}
