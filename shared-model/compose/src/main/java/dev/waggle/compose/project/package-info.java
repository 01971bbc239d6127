/** Merges a project's Compose files and variables into one tree. */
@org.jspecify.annotations.NullMarked
package dev.waggle.compose.project;
