/** Starts a node: the checks before the start, its directories, its log and its server. */
@org.jspecify.annotations.NullMarked
package dev.waggle.up;
