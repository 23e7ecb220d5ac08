package io.waystation.launcher.cli;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares what a {@link RequestCommand} sends and prints. With only a route, it prints nothing.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Request {
    /** The method and path as in the OpenAPI document, such as {@code "DELETE /tokens/{name}"}. */
    String route();

    /**
     * The route with {@code --dry-run}, if not a GET of the same path. It has the same variables.
     */
    String previewRoute() default "";

    /** The API's field for {@code --dry-run}, if the route itself previews. */
    String dryRun() default "";

    /** The API's field for {@code --yes}, if it has one. It is never sent in a GET. */
    String yes() default "";

    /** The argument that names a file whose first line is sent instead. */
    String secret() default "";

    /** The argument that names the file which is the body of the POST request. */
    String upload() default "";

    /** The Java fields of the arguments that only the command itself reads. */
    String[] unsent() default {};

    /** The fields to print as a table. An object is one row. */
    String[] columns() default {};

    /** Replaces the {@link #columns} with {@code --dry-run}, unless it is empty. */
    String[] previewColumns() default {};

    /** The field of the response that holds the rows, unless the response itself does. */
    String rows() default "";

    /** The field to print alone, instead of a table. {@code --json} prints the whole response. */
    String text() default "";
}
