package io.waystation.management;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Publishes a method of a feature class in the HTTP API and its OpenAPI document.
 *
 * <p>The variables of the path bind to the first parameters, in order. The other parameters bind by
 * name to the query (GET, DELETE) or to the fields of the JSON body, so <b>their names are part of
 * the API</b>. They are required unless they have a {@link Default} or are {@code @Nullable}. The
 * result is the response: {@code void} is 204, an empty {@code Optional} is 404, and a {@code List}
 * from a GET can be paged. A method with an {@code OutputStream} parameter writes a download to it.
 * The method must authorize the request through its {@link ActionContext}.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Endpoint {

    /**
     * The HTTP method and the path relative to {@code /api/v1}, such as {@code "GET
     * /topics/{name}"}.
     */
    String route();

    /** The name of the {@link Action} that the method runs or previews. */
    String action();

    /** A one-sentence description of the endpoint, shown in the API reference. */
    String summary();
}
