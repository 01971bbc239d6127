/**
 * The files of a distribution that are derived from others: the manual page and the completion from
 * {@code waggle help}, the SBOM and the licence list from the jars. None of this code is shipped.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.dist;
