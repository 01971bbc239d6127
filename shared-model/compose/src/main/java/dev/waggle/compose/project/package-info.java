/** Merges a project's Compose files and variables into one tree. */
@NullMarked
package dev.waggle.compose.project;

import org.jspecify.annotations.NullMarked;
