/** Where volumes and bound directories are: asks the nodes, and decides from their answers. */
@NullMarked
package dev.waggle.manager.core.data;

import org.jspecify.annotations.NullMarked;
