/**
 * Texts with actions in double braces, as services and templated secrets have them.
 *
 * <p>A string of Go is any sequence of bytes. So inside this package a {@code String} is a byte
 * string, with one char for each byte. The public methods convert.
 */
@NullMarked
package dev.waggle.model.template;

import org.jspecify.annotations.NullMarked;
