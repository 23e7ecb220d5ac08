package io.waystation.migration.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/** A server's response, which holds no pooled buffer. */
@SuppressWarnings("ArrayRecordComponent")
public record Reply(
        String address, int code, String remark, Map<String, String> fields, byte[] body) {
    private static final int REMARK_CHARS_MAX = 200;
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES).build();

    static Reply take(String address, RemotingCommand response) {
        try {
            Map<String, String> fields = new HashMap<>();
            response.forEachField(fields::put);
            return new Reply(
                    address,
                    response.code(),
                    Objects.requireNonNullElse(response.remark(), ""),
                    fields,
                    response.bodyBytes());
        } finally {
            response.release();
        }
    }

    public boolean isSuccess() {
        return code == ResponseCode.SUCCESS;
    }

    /** Returns this reply, or throws FAILED if it is an error. */
    public Reply checked() {
        if (isSuccess()) {
            return this;
        }
        // RocketMQ appends a stack frame, and 4.9 reports wrong keys as a system error.
        String cause =
                remark.split(", org\\.apache|\\R", 2)[0].replaceFirst("^[\\w.]+Exception: ", "");
        if (cause.length() > REMARK_CHARS_MAX) {
            cause = cause.substring(0, REMARK_CHARS_MAX) + "...";
        }
        if (code == ResponseCode.NO_PERMISSION || remark.contains("AclException")) {
            throw Reason.FAILED.because(
                    "MIGRATION_DENIED",
                    "{0} denied access ({1}). Start the migration with the keys of a RocketMQ"
                            + " administrator",
                    address,
                    cause);
        }
        throw Reason.FAILED.because(
                "MIGRATION_REJECTED",
                "{0} rejected a request with code {1} ({2}). Check the address and that server's"
                        + " log",
                address,
                code,
                cause);
    }

    /** Decodes the body of a successful reply. Throws FAILED for any other. */
    public <T> T decode(Function<byte[], T> decoder) {
        try {
            return decoder.apply(checked().body);
        } catch (WireException e) {
            throw malformed().causedBy(e);
        }
    }

    public JsonNode json() {
        try {
            return JSON.readTree(checked().body);
        } catch (IOException e) {
            // The cause quotes the body, which may contain secret keys.
            throw malformed();
        }
    }

    /**
     * Returns an object in a JSON body. Throws FAILED if it is absent, which is not the same as
     * empty.
     */
    public JsonNode table(String field) {
        JsonNode table = json().path(field);
        if (!table.isObject()) {
            throw malformed();
        }
        return table;
    }

    /** Like {@link #decode}, for a decoder that would take an absent field to be empty. */
    <T> T decode(String field, Function<byte[], T> decoder) {
        if (!new String(checked().body, UTF_8).contains('"' + field + '"')) {
            throw malformed();
        }
        return decode(decoder);
    }

    public long number(String field) {
        try {
            return Long.parseLong(checked().fields.getOrDefault(field, ""));
        } catch (NumberFormatException e) {
            throw malformed().causedBy(e);
        }
    }

    /** Returns the error for a response that makes no sense. */
    public ManagementException malformed() {
        return Reason.FAILED.because(
                "MIGRATION_MALFORMED",
                "{0} sent a response that cannot be read. Check that it runs RocketMQ 4.9 or 5",
                address);
    }
}
