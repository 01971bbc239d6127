/** Validates and normalizes specs before they are stored. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.validation;
