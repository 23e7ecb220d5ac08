package io.waystation.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the actions that a test performs in a console view and verifies independently of the
 * view. {@link ActionTableTest} generates {@code actions.md} from these annotations, and {@link
 * AuditRecords} checks them against the nodes' logs.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(CarriesOut.All.class)
public @interface CarriesOut {

    /** Returns the English title of the view. */
    String view();

    /** Returns the names of the actions. */
    String[] value();

    /** The container annotation for a test that uses several views. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface All {
        CarriesOut[] value();
    }
}
