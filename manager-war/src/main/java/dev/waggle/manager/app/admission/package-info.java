/**
 * The leader's side of membership: admits nodes and clients, signs certificates, changes voters.
 */
@NullMarked
package dev.waggle.manager.app.admission;

import org.jspecify.annotations.NullMarked;
