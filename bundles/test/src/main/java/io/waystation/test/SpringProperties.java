package io.waystation.test;

import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Gives the context of a Spring test with {@link WaystationTest} its connection properties. */
final class SpringProperties implements ContextCustomizerFactory {

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        WaystationTest declaration = WaystationExtension.declarationOf(testClass);
        return declaration == null ? null : new Customizer(declaration);
    }

    private static final class Customizer implements ContextCustomizer {
        private final WaystationTest declaration;

        Customizer(WaystationTest declaration) {
            this.declaration = declaration;
        }

        @Override
        public void customizeContext(
                ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            TestBroker broker = WaystationExtension.broker(declaration);
            Map<String, Object> properties = new HashMap<>();
            properties.put("rocketmq.name-server", broker.nameServers());
            properties.put("spring.cloud.stream.rocketmq.binder.name-server", broker.nameServers());
            properties.put("waystation.name-servers", broker.nameServers());
            properties.put("waystation.jms.url", broker.jmsUrl());
            properties.put("waystation.grpc-endpoints", broker.grpcEndpoints());
            properties.put("waystation.http-url", broker.httpUrl());
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource("waystation-test", properties));
        }

        /** Spring shares a context between the classes whose customizers are equal. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Customizer
                    && ((Customizer) other).declaration.nodes() == declaration.nodes();
        }

        @Override
        public int hashCode() {
            return declaration.nodes();
        }
    }
}
