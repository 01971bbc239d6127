/** Tests typical use of third-party clients against one node with an engine. */
@org.jspecify.annotations.NullMarked
package dev.waggle.it.clients;
