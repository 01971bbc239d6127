/** What both WARs see only inside {@code waggle.ear}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.hosted;
