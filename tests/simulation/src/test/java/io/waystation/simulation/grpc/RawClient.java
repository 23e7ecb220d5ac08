package io.waystation.simulation.grpc;

import apache.rocketmq.v2.Broker;
import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.Message;
import apache.rocketmq.v2.MessageQueue;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.MessagingServiceGrpc.MessagingServiceBlockingStub;
import apache.rocketmq.v2.ReceiveMessageRequest;
import apache.rocketmq.v2.Resource;
import apache.rocketmq.v2.SendMessageRequest;
import apache.rocketmq.v2.SendMessageResponse;
import apache.rocketmq.v2.Settings;
import apache.rocketmq.v2.SystemProperties;
import apache.rocketmq.v2.TelemetryCommand;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** A gRPC connection for requests that RocketMQ's clients would not send. Not thread-safe. */
final class RawClient implements AutoCloseable {
    private static final MethodDescriptor.Marshaller<byte[]> BYTES =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(byte[] request) {
                    return new ByteArrayInputStream(request);
                }

                @Override
                public byte[] parse(InputStream response) {
                    throw new UnsupportedOperationException("only requests are passed as bytes");
                }
            };

    private final ManagedChannel connection;
    private final io.grpc.Channel channel;
    private volatile boolean isAnswered;

    RawClient(int port, String clientId) {
        this(port, clientId, "");
    }

    /** Connects with the header by which a client library names its language. */
    RawClient(int port, String clientId, String language) {
        connection =
                NettyChannelBuilder.forAddress(
                                new InetSocketAddress(
                                        java.net.InetAddress.getLoopbackAddress(), port))
                        .usePlaintext()
                        .flowControlWindow(64 << 10)
                        .maxInboundMessageSize(16 << 20)
                        .build();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("x-mq-language", Metadata.ASCII_STRING_MARSHALLER), language);
        headers.put(Metadata.Key.of("x-mq-client-id", Metadata.ASCII_STRING_MARSHALLER), clientId);
        channel =
                ClientInterceptors.intercept(
                        connection, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    static Resource resource(String name) {
        return Resource.newBuilder().setName(name).build();
    }

    static Message.Builder message(String topic, String body) {
        return Message.newBuilder()
                .setTopic(resource(topic))
                .setBody(ByteString.copyFromUtf8(body))
                .setSystemProperties(
                        SystemProperties.newBuilder().setMessageId(UUID.randomUUID().toString()));
    }

    /** Returns a request for the consumer group that has the topic's name. */
    static ReceiveMessageRequest.Builder receiveRequest(String topic) {
        return ReceiveMessageRequest.newBuilder()
                .setGroup(resource(topic))
                .setMessageQueue(
                        MessageQueue.newBuilder()
                                .setTopic(resource(topic))
                                .setId(-1)
                                .setBroker(
                                        Broker.newBuilder()
                                                .setName(
                                                        io.waystation.simulation.gateway.Gateways
                                                                .GROUP)))
                .setBatchSize(32)
                .setInvisibleDuration(com.google.protobuf.Duration.newBuilder().setSeconds(300))
                .setLongPollingTimeout(com.google.protobuf.Duration.newBuilder().setSeconds(20));
    }

    MessagingServiceBlockingStub stub() {
        return MessagingServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    SendMessageResponse send(Message.Builder... messages) {
        var request = SendMessageRequest.newBuilder();
        Stream.of(messages).forEach(request::addMessages);
        return stub().sendMessage(request.build());
    }

    /** Reports a client's settings, and returns those of the server. */
    Settings exchange(Settings.Builder own) throws Exception {
        var call =
                ClientCalls.blockingBidiStreamingCall(
                        channel,
                        MessagingServiceGrpc.getTelemetryMethod(),
                        stub().getCallOptions());
        call.write(TelemetryCommand.newBuilder().setSettings(own).build());
        return call.read().getSettings();
    }

    Code sendBytes(byte[] request) {
        var method = MessagingServiceGrpc.getSendMessageMethod();
        return ClientCalls.blockingUnaryCall(
                        channel,
                        method.toBuilder(BYTES, method.getResponseMarshaller()).build(),
                        stub().getCallOptions(),
                        request)
                .getStatus()
                .getCode();
    }

    List<Message> receive(ReceiveMessageRequest.Builder request) {
        List<Message> messages = new ArrayList<>();
        stub().receiveMessage(request.build())
                .forEachRemaining(response -> {
                    if (response.hasMessage()) {
                        messages.add(response.getMessage());
                    }
                });
        return messages;
    }

    /** Sends a request, but neither ends it nor reads a response. */
    <Q, R> ClientCall<Q, R> begin(MethodDescriptor<Q, R> method, Q request) {
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onHeaders(Metadata headers) {
                        isAnswered = true;
                    }
                },
                new Metadata());
        call.sendMessage(request);
        return call;
    }

    /** Returns whether the server has begun to answer a call of {@link #begin}. */
    boolean isAnswered() {
        return isAnswered;
    }

    boolean isConnected() {
        return connection.getState(false) == io.grpc.ConnectivityState.READY;
    }

    @Override
    public void close() {
        connection.shutdownNow();
    }
}
