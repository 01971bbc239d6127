/** Converts the files that earlier releases left in a data directory, when it is opened. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.node.upgrade;
