/** A Compose project moves from one machine to three, and keeps its data. */
package dev.waggle.it.data;
