/** Runs the examples that ship, with their real programs. */
package dev.waggle.it.examples;
