/** Allocates subnets, addresses, published ports and VXLAN ids. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.allocate;
