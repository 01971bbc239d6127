/** {@code waggle image}, and the builds of a stack: images that the managers store. */
@org.jspecify.annotations.NullMarked
package dev.waggle.cli.image;
