package io.waystation.test;

import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

import java.util.List;

/** Gives the context of a Spring test with {@link WaystationTest} its connection properties. */
final class SpringProperties implements ContextCustomizerFactory {
    private static final String DYNAMIC_PROPERTIES = "Dynamic Test Properties";

    @Override
    public @Nullable ContextCustomizer createContextCustomizer(
            Class<?> testClass, List<ContextConfigurationAttributes> attributes) {
        WaystationTest declaration = WaystationExtension.declarationOf(testClass);
        return declaration == null ? null : new Customizer(declaration);
    }

    private static final class Customizer implements ContextCustomizer {
        private final WaystationTest declaration;
        private final TestBrokerOptions options;

        Customizer(WaystationTest declaration) {
            this.declaration = declaration;
            this.options = WaystationExtension.optionsOf(declaration);
        }

        @Override
        public void customizeContext(
                ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            ConfigurableEnvironment environment = context.getEnvironment();
            MutablePropertySources sources = environment.getPropertySources();
            BrokerProperties addresses =
                    new BrokerProperties(WaystationExtension.broker(declaration), environment);
            // Spring adds the dynamic properties first, whether before or after this method.
            if (sources.contains(DYNAMIC_PROPERTIES)) {
                sources.addAfter(DYNAMIC_PROPERTIES, addresses);
            } else {
                sources.addFirst(addresses);
            }
        }

        /** Spring shares a context between the classes whose customizers are equal. */
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Customizer && ((Customizer) other).options.equals(options);
        }

        @Override
        public int hashCode() {
            return options.hashCode();
        }
    }
}
