package dev.waggle.archfixture.parts.core.misc;

/** Planted: a package beside the parts. */
record InNoPart() {}
