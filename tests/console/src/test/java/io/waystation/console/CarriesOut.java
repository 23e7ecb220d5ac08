package io.waystation.console;

import java.lang.annotation.ElementType;
import java.lang.annotation.Repeatable;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * What a test does in a view of a real node, and then sees by other means to have been done. {@link
 * ActionTableTest} makes the table of it in {@code actions.md}; {@link Records} looks whether the
 * nodes say so, too.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Repeatable(CarriesOut.All.class)
public @interface CarriesOut {

    /** Title of the view, in English. */
    String view();

    /** The names of the actions. */
    String[] value();

    /** In several views. */
    @Target(ElementType.METHOD)
    @Retention(RetentionPolicy.RUNTIME)
    @interface All {
        CarriesOut[] value();
    }
}
