package io.waystation.management;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Specifies the default value of an {@link Endpoint} parameter. It applies if a request omits the
 * parameter or sets it to null.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.PARAMETER)
public @interface Default {

    /**
     * The default value, written as in a query string. An empty string also denotes an empty
     * collection or map.
     */
    String value();
}
