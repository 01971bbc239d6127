/** The replicated state, and the transactions that change it. Uses no other part of the core. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.state;
