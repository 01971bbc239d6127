/** What nodes report of overlay networks, and the table that they are told. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.core.nettable;
