package io.waystation.grpc;

import apache.rocketmq.v2.Code;
import apache.rocketmq.v2.HeartbeatResponse;
import apache.rocketmq.v2.MessagingServiceGrpc;
import apache.rocketmq.v2.NotifyClientTerminationResponse;
import apache.rocketmq.v2.SendMessageRequest;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.PrototypeMarshaller;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;

/** Maps the methods of {@code apache.rocketmq.v2.MessagingService} to their operations. */
final class MessagingService {
    private final ServerServiceDefinition.Builder service =
            ServerServiceDefinition.builder(MessagingServiceGrpc.SERVICE_NAME);
    private final Function<Attributes, @Nullable GrpcConnection> connections;

    private MessagingService(Function<Attributes, @Nullable GrpcConnection> connections) {
        this.connections = connections;
    }

    /**
     * Returns the service.
     *
     * @param connections finds a call's connection; returns null if that is closed
     */
    static ServerServiceDefinition define(
            Function<Attributes, @Nullable GrpcConnection> connections) {
        return new MessagingService(connections).build();
    }

    private ServerServiceDefinition build() {
        add(MessagingServiceGrpc.getQueryRouteMethod(), RouteCalls::route);
        add(MessagingServiceGrpc.getQueryAssignmentMethod(), RouteCalls::assignments);
        add(MessagingServiceGrpc.getSendMessageMethod(), ProducerCalls::send);
        add(MessagingServiceGrpc.getEndTransactionMethod(), ProducerCalls::endTransaction);
        add(MessagingServiceGrpc.getRecallMessageMethod(), ProducerCalls::recall);
        add(MessagingServiceGrpc.getReceiveMessageMethod(), ReceiveCall::receive);
        add(MessagingServiceGrpc.getAckMessageMethod(), ReceiptCalls::acknowledge);
        add(
                MessagingServiceGrpc.getChangeInvisibleDurationMethod(),
                ReceiptCalls::changeInvisibleTime);
        add(
                MessagingServiceGrpc.getForwardMessageToDeadLetterQueueMethod(),
                ReceiptCalls::deadLetter);
        add(MessagingServiceGrpc.getHeartbeatMethod(), (_, _) -> heartbeat());
        add(MessagingServiceGrpc.getNotifyClientTerminationMethod(), (call, _) -> terminate(call));
        refuse(MessagingServiceGrpc.getPullMessageMethod());
        refuse(MessagingServiceGrpc.getUpdateOffsetMethod());
        refuse(MessagingServiceGrpc.getGetOffsetMethod());
        refuse(MessagingServiceGrpc.getQueryOffsetMethod());
        refuse(MessagingServiceGrpc.getSyncLiteSubscriptionMethod());
        bind(MessagingServiceGrpc.getTelemetryMethod(), TelemetryStream::start);
        return service.build();
    }

    /** Authenticating the call has already kept its session alive. */
    private static CompletionStage<HeartbeatResponse> heartbeat() {
        return CompletableFuture.completedFuture(
                HeartbeatResponse.newBuilder().setStatus(Statuses.OK).build());
    }

    private static CompletionStage<NotifyClientTerminationResponse> terminate(Call<?> call) {
        call.session().close();
        return CompletableFuture.completedFuture(
                NotifyClientTerminationResponse.newBuilder().setStatus(Statuses.OK).build());
    }

    private <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message>
            void refuse(MethodDescriptor<Q, R> method) {
        add(
                method,
                (_, _) -> {
                    throw new RefusedException(
                            Code.NOT_IMPLEMENTED,
                            method.getBareMethodName()
                                    + " is not supported; use a simple or push consumer");
                });
    }

    private <Q extends com.google.protobuf.Message, R extends com.google.protobuf.Message> void add(
            MethodDescriptor<Q, R> method, BiFunction<Call<R>, Q, CompletionStage<R>> operation) {
        Q prototype = prototype(method.getRequestMarshaller());
        bind(
                method,
                (call, stream) -> {
                    if (call.open(prototype instanceof SendMessageRequest)) {
                        call.expectRequest();
                        // A second request is an error, which is only detected by reading it.
                        stream.request(2);
                    }
                    return new SingleRequestListener<>(
                            call,
                            bytes -> operation.apply(call, RequestParser.parse(prototype, bytes)));
                });
    }

    private <R extends com.google.protobuf.Message> void bind(
            MethodDescriptor<?, R> method,
            BiFunction<Call<R>, ServerCall<byte[], R>, ServerCall.Listener<byte[]>> start) {
        R prototype = prototype(method.getResponseMarshaller());
        service.addMethod(
                method.toBuilder(RequestParser.BYTES, method.getResponseMarshaller()).build(),
                (stream, headers) -> {
                    GrpcConnection connection = connections.apply(stream.getAttributes());
                    if (connection == null) {
                        stream.close(io.grpc.Status.UNAVAILABLE, new Metadata());
                        return new ServerCall.Listener<>() {};
                    }
                    return start.apply(new Call<>(stream, headers, connection, prototype), stream);
                });
    }

    private static <M> M prototype(MethodDescriptor.Marshaller<M> marshaller) {
        return java.util.Objects.requireNonNull(
                ((PrototypeMarshaller<M>) marshaller).getMessagePrototype());
    }
}
