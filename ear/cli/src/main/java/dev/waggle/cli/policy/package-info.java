/** {@code waggle settings} and {@code waggle explain}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.policy;
