/**
 * {@code waggle import}: copies the objects of a Docker swarm into this one. {@code SwarmReader}
 * reads an {@code Inventory} of each swarm, {@code ImportPlan} and {@code StartPlan} compare them
 * without I/O, and {@code Importer} writes. Nothing is remembered between runs but in the labels of
 * {@code Stopped} services.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.migrate;
