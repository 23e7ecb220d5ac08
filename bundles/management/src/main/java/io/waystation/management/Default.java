package io.waystation.management;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The value of an {@link Endpoint} parameter that a request omits or sets to null. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface Default {

    /**
     * The default value, written as in a query string. An empty string also denotes an empty
     * collection or map.
     */
    String value();
}
