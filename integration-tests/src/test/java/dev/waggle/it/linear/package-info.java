/** Histories of API calls on configs, and whether they are linearizable. No node runs here. */
@org.jspecify.annotations.NullMarked
package dev.waggle.it.linear;
