package io.waystation.system;

import io.waystation.system.client.ClientVersion;

import org.junit.jupiter.params.ParameterizedTest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs a test with each client version, but omits the variant with binary headers. Use it for slow
 * tests that do not depend on the header encoding.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "{0}")
@WithClients({ClientVersion.V4_9_8, ClientVersion.V5_5_0})
public @interface EachVersion {}
