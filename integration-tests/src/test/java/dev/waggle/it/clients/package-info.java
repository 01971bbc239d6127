/** Other people's clients, used as people use them, on one node with an engine. */
@org.jspecify.annotations.NullMarked
package dev.waggle.it.clients;
