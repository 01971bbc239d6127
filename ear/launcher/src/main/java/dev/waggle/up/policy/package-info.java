/** {@code waggle settings} and {@code waggle explain}. */
@NullMarked
package dev.waggle.up.policy;

import org.jspecify.annotations.NullMarked;
