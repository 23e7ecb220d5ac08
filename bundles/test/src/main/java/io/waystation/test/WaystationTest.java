package io.waystation.test;

import org.junit.jupiter.api.extension.ExtendWith;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Gives a JUnit 5 test class a {@link TestBroker}, as a parameter of its constructor or of any
 * method. All classes that ask for the same nodes, settings, plugins, definitions and users share
 * one broker. A Spring test also gets the connection properties, such as {@code
 * rocketmq.name-server} and {@code waystation.jms.url}.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(WaystationExtension.class)
public @interface WaystationTest {
    /** The number of nodes: 1, or 3 for {@link TestBroker#killMaster}. */
    int nodes() default 1;

    /**
     * The topics to create before the class starts. RocketMQ's consumers take up to 30 s to notice
     * a topic that only a send creates.
     */
    String[] topics() default {};

    /** Settings of {@code waystation.properties} for every node, as {@code key=value}. */
    String[] settings() default {};

    /** Optional plugins, such as {@code migration-jms}, or the paths of plugins' jars. */
    String[] plugins() default {};

    /** A definitions file to apply: a path, or the name of a file among the test's resources. */
    String definitions() default "";

    /**
     * Client users, as {@code accessKey=secretKey}. Any user turns access control on. Their
     * permissions come from the {@link #definitions}.
     */
    String[] users() default {};

    /**
     * Whether {@link TestBroker#reset} runs before each test. Turn it off for tests that run in
     * parallel.
     */
    boolean reset() default true;
}
