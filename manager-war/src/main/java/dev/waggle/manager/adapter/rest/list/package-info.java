/** Lists of stored objects, whose JSON is cached from one request to the next. */
@NullMarked
package dev.waggle.manager.adapter.rest.list;

import org.jspecify.annotations.NullMarked;
