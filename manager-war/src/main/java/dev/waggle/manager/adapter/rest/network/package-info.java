/** The resources for the swarm's networks. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.network;
