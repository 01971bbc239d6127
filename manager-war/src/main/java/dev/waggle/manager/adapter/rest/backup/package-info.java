/** The resources of backup and restore. */
@NullMarked
package dev.waggle.manager.adapter.rest.backup;

import org.jspecify.annotations.NullMarked;
