package io.waystation.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the actions that a test performs in a console view. The test must verify their effect
 * without relying on that view. {@link ActionTableTest} generates {@code actions.md} from these
 * annotations, and {@link AuditRecords} checks them against the nodes' logs.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(CarriesOut.All.class)
public @interface CarriesOut {

    /** Returns the English title of the console view in which the test performs the actions. */
    String view();

    /** Returns the names of the console actions that the test performs. */
    String[] value();

    /** The container annotation for a test that uses several views. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface All {
        CarriesOut[] value();
    }
}
