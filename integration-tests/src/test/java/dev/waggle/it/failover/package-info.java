/** The shop with the example {@code postgres} takes orders while its machines fail. */
package dev.waggle.it.failover;
