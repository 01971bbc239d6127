/** The Docker Engine API over Jakarta REST: translates requests and answers, decides nothing. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest;
