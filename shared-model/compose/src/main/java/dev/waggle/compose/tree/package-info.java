/** YAML as Docker's tools read it, with the file and line of each value. */
@NullMarked
package dev.waggle.compose.tree;

import org.jspecify.annotations.NullMarked;
