/** Real Waystation nodes for an application's tests; start with {@link WaystationTest}. */
@NullMarked
package io.waystation.test;
