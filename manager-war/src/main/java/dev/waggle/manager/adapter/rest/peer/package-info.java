/** The resources that other nodes call on the cluster port. */
@org.jspecify.annotations.NullMarked
package dev.waggle.manager.adapter.rest.peer;
