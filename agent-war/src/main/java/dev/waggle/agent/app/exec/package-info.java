/** Lets managers reach the containers of this node's tasks. */
@NullMarked
package dev.waggle.agent.app.exec;

import org.jspecify.annotations.NullMarked;
