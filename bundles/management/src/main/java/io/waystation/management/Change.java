package io.waystation.management;

/**
 * Describes a change for the audit log. No part may contain a secret.
 *
 * @param target the name of the object that is changed
 * @param before its previous state; may be empty
 * @param after its requested state; may be empty
 */
public record Change(String target, String before, String after) {}
