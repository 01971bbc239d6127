/**
 * The leader's side of membership: admits nodes and clients, signs certificates, changes voters.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.app.admission;
