package dev.waggle.model.spec;

import java.util.Optional;

/** A user-defined resource of a node. In JSON it is an object with one key. */
public sealed interface GenericResource {
  String resourceKind();

  /** A single named resource, such as a GPU. */
  record NamedResourceSpec(Optional<String> kind, Optional<String> value)
      implements GenericResource {
    @Override
    public String resourceKind() {
      return kind.orElse("");
    }
  }

  /** A count of interchangeable resources. */
  record DiscreteResourceSpec(Optional<String> kind, Optional<Long> value)
      implements GenericResource {
    @Override
    public String resourceKind() {
      return kind.orElse("");
    }
  }
}
