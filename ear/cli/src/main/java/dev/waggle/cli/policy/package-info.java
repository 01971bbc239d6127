/** {@code waggle settings} and {@code waggle explain}. */
@NullMarked
package dev.waggle.cli.policy;

import org.jspecify.annotations.NullMarked;
