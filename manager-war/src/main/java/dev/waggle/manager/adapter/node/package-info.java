/** The node itself: its data directory, what it remembers of its membership, its addresses. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.node;
