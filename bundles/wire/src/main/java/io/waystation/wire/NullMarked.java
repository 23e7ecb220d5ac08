package io.waystation.wire;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a package's types as non-null by default. It replaces JSpecify's annotation in Java 8
 * modules, where that annotation's module target causes a compiler warning. The null checker
 * matches it by its simple name.
 */
@Documented
@Target(ElementType.PACKAGE)
@Retention(RetentionPolicy.CLASS)
public @interface NullMarked {}
