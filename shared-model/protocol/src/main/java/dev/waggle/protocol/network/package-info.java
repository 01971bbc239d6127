/**
 * The overlay network table that the leader sends, and the nodes' reports. Addresses are dotted
 * IPv4 text without a prefix length; subnets are in CIDR form.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.protocol.network;
