/** Lists the local volumes and pinned paths of all nodes. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.reading.volumes;
