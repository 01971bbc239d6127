/**
 * {@code waggle import}: copies the objects of a Docker swarm into this one. {@code SwarmReader}
 * reads an {@code Inventory} of each swarm, {@code ImportPlan} and {@code StartPlan} compare them
 * without I/O, and {@code Importer} writes. The only state between runs is in the labels of {@code
 * Stopped} services. In names, {@code waggle} and {@code target} mean this swarm; {@code docker},
 * {@code source} and {@code old} mean Docker's.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.migrate;
