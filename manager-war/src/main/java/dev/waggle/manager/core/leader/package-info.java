/** The leader's control loop: runs commands and deciders in rounds. No other part uses it. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.leader;
