package io.waystation.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.SendMessageRequest;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnsafeByteOperations;
import com.google.protobuf.WireFormat;

import io.grpc.MethodDescriptor;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.BitSet;

/**
 * Parses requests. A few bytes of protobuf can become an object a hundred times as large, so
 * everything but message bodies has a much lower size limit, which is checked before parsing.
 */
final class RequestParser {
    /** The size limit of a request without its message bodies. */
    static final int STRUCTURE_BYTES_MAX = 256 << 10;

    /** Passes requests on unparsed, so that a malformed one gets the protocol's own error. */
    static final MethodDescriptor.Marshaller<byte[]> BYTES =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(byte[] request) {
                    return new ByteArrayInputStream(request);
                }

                @Override
                public byte[] parse(InputStream request) {
                    try {
                        // Requests are never compressed, so their length is known.
                        byte[] bytes = new byte[request.available()];
                        new DataInputStream(request).readFully(bytes);
                        return bytes;
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };

    private RequestParser() {}

    /**
     * Parses a request. Its message bodies refer to the given bytes.
     *
     * @throws RefusedException if the request is malformed or too large
     */
    @SuppressWarnings("unchecked") // A prototype's parser returns the prototype's type.
    static <Q extends com.google.protobuf.Message> Q parse(Q prototype, byte[] bytes) {
        try {
            if (bytes.length > STRUCTURE_BYTES_MAX
                    && bytes.length - bodyBytes(bytes) > STRUCTURE_BYTES_MAX) {
                throw new RefusedException(
                        Code.PAYLOAD_TOO_LARGE,
                        "without its message bodies, the request exceeds "
                                + STRUCTURE_BYTES_MAX
                                + " bytes");
            }
            requireNoMerging(prototype.getDescriptorForType(), CodedInputStream.newInstance(bytes));
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
            input.enableAliasing(true);
            return (Q) prototype.getParserForType().parseFrom(input);
        } catch (IOException e) {
            throw new RefusedException(
                    Code.BAD_REQUEST,
                    "the request is not a valid " + prototype.getClass().getSimpleName());
        }
    }

    /**
     * Refuses a request in which a single embedded message occurs twice. No client sends one, and
     * merging the parts is expensive (CVE-2022-3171).
     */
    private static void requireNoMerging(Descriptor type, CodedInputStream input)
            throws IOException {
        BitSet seen = new BitSet();
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field == null
                    || field.getType() != FieldDescriptor.Type.MESSAGE
                    || WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                skip(input, tag);
                continue;
            }
            if (seen.get(field.getIndex()) && !field.isRepeated()) {
                throw new RefusedException(
                        Code.BAD_REQUEST,
                        "the field " + field.getName() + " occurs more than once");
            }
            seen.set(field.getIndex());
            int outerLimit = input.pushLimit(input.readRawVarint32());
            requireNoMerging(field.getMessageType(), input);
            input.popLimit(outerLimit);
        }
    }

    /** Sums the bodies in a send request; no other request is admitted at this size. */
    private static int bodyBytes(byte[] request) throws IOException {
        CodedInputStream input = CodedInputStream.newInstance(request);
        int sum = 0;
        while (skipTo(input, SendMessageRequest.MESSAGES_FIELD_NUMBER)) {
            int outerLimit = input.pushLimit(input.readRawVarint32());
            int length = 0;
            // If the field is repeated, only the last one is the body.
            while (skipTo(input, Message.BODY_FIELD_NUMBER)) {
                length = input.readRawVarint32();
                input.skipRawBytes(length);
            }
            sum += length;
            input.popLimit(outerLimit);
        }
        return sum;
    }

    /** Moves to the length of the next such field; returns false at the end of the message. */
    private static boolean skipTo(CodedInputStream input, int field) throws IOException {
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            if (WireFormat.getTagFieldNumber(tag) == field
                    && WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                return true;
            }
            skip(input, tag);
        }
        return false;
    }

    private static void skip(CodedInputStream input, int tag) throws IOException {
        // The protocol has no groups, and the parsers would merge them too.
        if (WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_START_GROUP
                || !input.skipField(tag)) {
            throw new IOException("the request has a group");
        }
    }
}
