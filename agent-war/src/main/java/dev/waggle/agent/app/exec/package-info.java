/** Lets managers reach the containers of this node's tasks. */
@org.jspecify.annotations.NullMarked
package dev.waggle.agent.app.exec;
