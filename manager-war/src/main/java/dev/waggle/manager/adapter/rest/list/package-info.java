/** Lists of stored objects, whose JSON is cached from one request to the next. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.list;
