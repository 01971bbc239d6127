/** IP addresses and subnets as numbers. */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.net;
