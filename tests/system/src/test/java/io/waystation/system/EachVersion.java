package io.waystation.system;

import io.waystation.system.client.ClientVersion;

import org.junit.jupiter.params.ParameterizedTest;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A test that is run with each client version, but not again with the binary header: for what takes
 * long and has no header of its own.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ParameterizedTest(name = "{0}")
@WithClients({ClientVersion.V4_9_8, ClientVersion.V5_5_0})
@interface EachVersion {}
