/** Waggle's own labels: their names, their parser, and the policies that they define. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.policy;
