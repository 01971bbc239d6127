/** Lists the local volumes and pinned paths of all nodes, and reports lost data. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.data;
