package io.waystation.system;

import io.waystation.system.client.ClientVersion;

import org.junit.jupiter.params.ParameterizedTest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a parameterized test with each RocketMQ client version. The test method takes the {@code
 * ClientVersion} as its parameter.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "{0}")
@WithClients({ClientVersion.V4_9_8, ClientVersion.V5_5_0, ClientVersion.V5_5_0_BINARY})
public @interface EachClient {}
