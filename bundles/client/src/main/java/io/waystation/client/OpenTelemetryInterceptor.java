package io.waystation.client;

import io.opentelemetry.api.GlobalOpenTelemetry;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;
import io.opentelemetry.context.propagation.TextMapPropagator;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Creates OpenTelemetry spans for sends and deliveries, and carries their context in the message's
 * properties: {@code traceparent} and {@code tracestate} with the default W3C propagator. The
 * application must have {@code io.opentelemetry:opentelemetry-api} on its class path. Thread-safe.
 *
 * <p>A delivery of one message continues the sender's trace, and its span is current while the
 * listener runs. A delivery of several messages links to each sender. After a poll, use {@link
 * #extract} to continue the trace of a message.
 */
public final class OpenTelemetryInterceptor implements Interceptor {
    private static final TextMapGetter<ReceivedMessage> PROPERTIES = new PropertyGetter();

    private final Tracer tracer;
    private final TextMapPropagator propagator;

    private OpenTelemetryInterceptor(OpenTelemetry telemetry) {
        tracer = telemetry.getTracer("io.waystation.client");
        propagator = telemetry.getPropagators().getTextMapPropagator();
    }

    /** Uses the global instance, which OpenTelemetry's Java agent provides. */
    public static OpenTelemetryInterceptor global() {
        return of(GlobalOpenTelemetry.get());
    }

    /** Uses the given instance, such as the bean of a Spring Boot application. */
    public static OpenTelemetryInterceptor of(OpenTelemetry telemetry) {
        return new OpenTelemetryInterceptor(telemetry);
    }

    /** Returns the context in which a message was sent, or the root context if it has none. */
    public Context extract(ReceivedMessage message) {
        return propagator.extract(Context.root(), message, PROPERTIES);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public Message onSend(Message message, CompletionStage<SendReceipt> result) {
        Span span = span("send", message.topic(), SpanKind.PRODUCER).startSpan();
        result.whenComplete((receipt, failure) -> {
            if (receipt != null) {
                span.setAttribute("messaging.message.id", receipt.id());
            }
            end(span, failure);
        });
        Map<String, String> fields = new LinkedHashMap<>();
        propagator.inject(
                Context.current().with(span),
                fields,
                (unused, name, value) -> fields.put(name, value));
        Message traced = message;
        for (Map.Entry<String, String> field : fields.entrySet()) {
            traced = traced.withProperty(field.getKey(), field.getValue());
        }
        return traced;
    }

    @Override
    @SuppressWarnings("MustBeClosedChecker") // The returned scope closes it.
    public Scope onReceive(String consumerGroup, List<ReceivedMessage> messages) {
        ReceivedMessage first = messages.get(0);
        SpanBuilder builder =
                span("process", first.topic(), SpanKind.CONSUMER)
                        .setAttribute("messaging.consumer.group.name", consumerGroup);
        Context parent = Context.current();
        if (messages.size() == 1) {
            parent = extract(first);
            builder.setAttribute("messaging.message.id", first.id());
        } else {
            builder.setAttribute("messaging.batch.message_count", messages.size());
            messages.forEach(message ->
                    builder.addLink(Span.fromContext(extract(message)).getSpanContext()));
        }
        Span span = builder.setParent(parent).startSpan();
        io.opentelemetry.context.Scope current = parent.with(span).makeCurrent();
        return failure -> {
            current.close();
            end(span, failure);
        };
    }

    private SpanBuilder span(String operation, String topic, SpanKind kind) {
        return tracer.spanBuilder(operation + " " + topic)
                .setSpanKind(kind)
                .setAttribute("messaging.system", "waystation")
                .setAttribute("messaging.operation.name", operation)
                .setAttribute("messaging.operation.type", operation)
                .setAttribute("messaging.destination.name", topic);
    }

    private static void end(Span span, @Nullable Throwable failure) {
        if (failure != null) {
            span.recordException(failure).setStatus(StatusCode.ERROR);
        }
        span.end();
    }

    private static final class PropertyGetter implements TextMapGetter<ReceivedMessage> {
        @Override
        @SuppressWarnings("deprecation") // Applications can have an API in which it is abstract.
        public Iterable<String> keys(ReceivedMessage message) {
            return message.properties().keySet();
        }

        @Override
        public @Nullable String get(@Nullable ReceivedMessage message, String name) {
            return message == null ? null : message.property(name);
        }
    }
}
