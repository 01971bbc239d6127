/** The durable file operations of the data directory. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.node.disk;
