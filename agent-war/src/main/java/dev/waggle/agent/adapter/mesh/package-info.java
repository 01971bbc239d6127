/**
 * The mesh on Linux, through {@code ip}, {@code nft}, {@code dnsmasq} and {@code wg}. No packet
 * passes the JVM.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.adapter.mesh;
