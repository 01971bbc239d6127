/** Images that the managers store, so that a swarm needs no registry. */
@NullMarked
package dev.waggle.model.image;

import org.jspecify.annotations.NullMarked;
