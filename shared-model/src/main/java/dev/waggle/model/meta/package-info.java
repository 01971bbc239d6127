/**
 * What every stored object carries, fields that this version does not know, and text for people.
 */
@org.jspecify.annotations.NullMarked
package dev.waggle.model.meta;
