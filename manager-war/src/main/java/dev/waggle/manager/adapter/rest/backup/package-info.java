/** The resources of backup and restore. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.backup;
