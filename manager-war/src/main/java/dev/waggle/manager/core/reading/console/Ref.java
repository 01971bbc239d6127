package dev.waggle.manager.core.reading.console;

import dev.waggle.manager.core.rules.text.Texts;
import dev.waggle.model.object.Node;

/** An object that a page can link to. */
public record Ref(String id, String name) {
  static Ref of(Node node) {
    return new Ref(node.id().value(), Texts.name(node));
  }
}
