package io.waystation.system;

import io.waystation.system.client.ClientVersion;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.stream.Stream;

/**
 * Supplies client versions to a parameterized test. The default build runs each test with only one
 * of the versions. The choice depends on the test's name, so that the tests together cover every
 * version. The {@code clients} suite runs each test with the remaining versions.
 */
@Target(ElementType.ANNOTATION_TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(WithClients.Versions.class)
@Tag("clients")
public @interface WithClients {
    ClientVersion[] value();

    /**
     * Selects the versions to run, depending on whether this is the default build or a run of the
     * long tests.
     */
    final class Versions extends AnnotationBasedArgumentsProvider<WithClients> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, WithClients clients) {
            ClientVersion[] all = clients.value();
            String test = context.getRequiredTestMethod().getName();
            ClientVersion ofShortTier = all[Math.floorMod(test.hashCode(), all.length)];
            if (context.getTags().contains("full")) {
                return Stream.of(all).map(Arguments::of);
            }
            if (!Boolean.getBoolean("waystation.full")) {
                return Stream.of(Arguments.of(ofShortTier));
            }
            boolean includesShortTier = System.getProperty("suite", "").isEmpty();
            return Stream.of(all)
                    .filter(version -> includesShortTier || version != ofShortTier)
                    .map(Arguments::of);
        }
    }
}
