/**
 * What the leader tells nodes of overlay networks, and what nodes report. Addresses are dotted IPv4
 * text without a length; subnets are in CIDR form.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.dispatch.network;
