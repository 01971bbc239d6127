/** Waggle's own labels: their names, their one parser, and what they ask for. */
@NullMarked
package dev.waggle.model.policy;

import org.jspecify.annotations.NullMarked;
