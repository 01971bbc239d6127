/** YAML as Docker's tools read it, with the file and line of each value. */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose.tree;
