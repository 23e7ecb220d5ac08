package io.waystation.test;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Replaces JSpecify's annotation, whose module target causes a compiler warning for Java 8. This
 * library has no dependencies, so it cannot use the replacement in {@code wire}.
 */
@Target(ElementType.PACKAGE)
@Retention(RetentionPolicy.CLASS)
@interface NullMarked {}
