/** Hands out subnets, addresses, ports and numbers, each to one holder. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.allocate;
