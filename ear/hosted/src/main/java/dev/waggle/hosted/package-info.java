/** The class that both WARs share when they are deployed as {@code waggle.ear}. */
@org.jspecify.annotations.NullMarked
package dev.waggle.hosted;
