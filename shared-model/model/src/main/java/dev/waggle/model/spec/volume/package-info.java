/** Mounts, and the specs of cluster volumes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.spec.volume;
