/** Waggle's own labels: their names, their parser, and the policies that they define. */
@NullMarked
package dev.waggle.model.policy;

import org.jspecify.annotations.NullMarked;
