package io.waystation.jms;

import org.jspecify.annotations.Nullable;

import java.util.Hashtable;

import javax.naming.Context;
import javax.naming.NamingException;
import javax.naming.spi.InitialContextFactory;

/**
 * Aliases of {@link WaystationInitialContextFactory} for a {@code jndi.properties} with spaces
 * after the class name. The JDK loads that name untrimmed, before any code of the provider runs.
 * The JVM allows spaces in class names although Java does not, so the POM of the packaged jar
 * renames each alias to the factory's name followed by one to four spaces.
 */
final class PaddedFactories {
    private PaddedFactories() {}

    abstract static class Alias implements InitialContextFactory {
        @Override
        public Context getInitialContext(@Nullable Hashtable<?, ?> environment)
                throws NamingException {
            return new WaystationInitialContextFactory().getInitialContext(environment);
        }
    }

    /** The alias with one space. */
    public static final class One extends Alias {}

    /** The alias with two spaces. */
    public static final class Two extends Alias {}

    /** The alias with three spaces. */
    public static final class Three extends Alias {}

    /** The alias with four spaces. */
    public static final class Four extends Alias {}
}
