package io.waystation.system;

import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Runs the invocations of a parameterized test concurrently, so that all client versions share one
 * server kill and restart. The kill is delayed until the class's other running tests are ready for
 * it. Do not use this annotation if the timing of the kill matters.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Execution(ExecutionMode.CONCURRENT)
public @interface SharesRestart {}
