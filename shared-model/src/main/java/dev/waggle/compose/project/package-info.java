/** A project's files and variables become one tree. */
@NullMarked
package dev.waggle.compose.project;

import org.jspecify.annotations.NullMarked;
