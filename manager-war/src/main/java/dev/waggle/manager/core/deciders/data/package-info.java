/** Locates local volumes and bind sources from the inventories that nodes report. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.deciders.data;
