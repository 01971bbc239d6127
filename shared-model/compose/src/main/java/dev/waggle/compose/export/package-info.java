/** Exports the specs of running services as a Compose file. */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose.export;
