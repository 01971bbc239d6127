/** An hour of real programs under changes and faults: no row is lost, and nothing leaks. */
@org.jspecify.annotations.NullMarked
package dev.waggle.it.soak;
