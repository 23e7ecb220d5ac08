package io.waystation.simulation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.propagation.ContextPropagators;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.waystation.client.ClientOptions;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.Interceptor;
import io.waystation.client.Message;
import io.waystation.client.OpenTelemetryInterceptor;
import io.waystation.client.PopOptions;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.simulation.limits.OneBroker;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

@Execution(ExecutionMode.CONCURRENT)
final class InterceptorTest {
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private OneBroker broker;

    @BeforeEach
    void start(@TempDir Path directory) {
        broker = new OneBroker(directory);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void interceptorsSeeEachOutcomeAndCannotBreakIt() throws Exception {
        try (Waystation client = connect(new Failing(), new Recording())) {
            Producer producer =
                    client.producer(
                            ProducerOptions.group("p").messageBytesMax(10).timeoutMs(60_000));
            assertThrows(
                    WaystationException.class, () -> producer.send(Message.of("t", new byte[11])));
            assertEquals("send failed", next());
            producer.send(Message.of("t", "a"));
            assertEquals("sent", next());

            client.consumer(
                    fromStart("g").ordered(),
                    message -> {
                        events.add("listener " + message.property("added"));
                        throw new IllegalStateException("no");
                    });
            assertEquals(
                    List.of("open g", "listener yes", "close no"), List.of(next(), next(), next()));
        }
    }

    @Test
    void aTraceContinuesInListenersAndAfterAPoll() throws Exception {
        OpenTelemetry telemetry =
                OpenTelemetrySdk.builder()
                        .setTracerProvider(SdkTracerProvider.builder().build())
                        .setPropagators(
                                ContextPropagators.create(W3CTraceContextPropagator.getInstance()))
                        .build();
        OpenTelemetryInterceptor tracing = OpenTelemetryInterceptor.of(telemetry);
        Span request = telemetry.getTracer("shop").spanBuilder("checkout").startSpan();
        String trace = request.getSpanContext().getTraceId();
        try (Waystation client = connect(tracing);
                var _ = request.makeCurrent()) {
            client.producer(ProducerOptions.group("p").timeoutMs(60_000))
                    .send(Message.of("t", "a"));

            client.consumer(
                    fromStart("g"), _ -> events.add(Span.current().getSpanContext().getTraceId()));
            assertEquals(trace, next());
            ReceivedMessage popped =
                    client.popConsumer(PopOptions.group("h").subscribe("t", "*"))
                            .pop(1, 60_000)
                            .getFirst()
                            .message();
            assertEquals(
                    trace, Span.fromContext(tracing.extract(popped)).getSpanContext().getTraceId());
            assertEquals(request, Span.current());
        }
    }

    private Waystation connect(Interceptor... interceptors) {
        ClientOptions options = ClientOptions.of(broker.nameServer());
        List.of(interceptors).forEach(options::interceptor);
        return Waystation.connect(options);
    }

    private static ConsumerOptions fromStart(String group) {
        return ConsumerOptions.group(group).subscribe("t", "*").startFrom(StartFrom.earliest());
    }

    private String next() throws InterruptedException {
        return events.poll(2, TimeUnit.MINUTES);
    }

    private final class Recording implements Interceptor {
        @Override
        public Message onSend(Message message, CompletionStage<SendReceipt> result) {
            var _ =
                    result.whenComplete(
                            (_, failure) -> events.add(failure == null ? "sent" : "send failed"));
            return message.withProperty("added", "yes");
        }

        @Override
        public Scope onReceive(String group, List<ReceivedMessage> messages) {
            events.add("open " + group);
            return failure -> events.add("close " + failure.getMessage());
        }
    }

    private static final class Failing implements Interceptor {
        @Override
        public Message onSend(Message message, CompletionStage<SendReceipt> result) {
            throw new IllegalStateException("on a send");
        }

        @Override
        public Scope onReceive(String group, List<ReceivedMessage> messages) {
            throw new IllegalStateException("on a delivery");
        }
    }
}
