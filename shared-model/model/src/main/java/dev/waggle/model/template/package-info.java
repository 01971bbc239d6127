/**
 * Go templates, as used in service specs and in templated secrets and configs.
 *
 * <p>A Go string is any sequence of bytes. So inside this package a {@code String} is a byte
 * string, with one char for each byte. The public methods convert.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.template;
