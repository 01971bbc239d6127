package dev.waggle.manager.core.commands.stackvalues;

import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.model.spec.Payload;
import dev.waggle.model.stack.DeployRequest;
import dev.waggle.model.values.Checkout;
import dev.waggle.model.values.StackValue;
import dev.waggle.model.values.ValueKey;
import dev.waggle.model.values.ValueSheet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the parts of a {@link ValueMerge} share.
 *
 * @param ordered the values that the request names in an order. Nothing else in it changes them
 */
record Merging(
    Stack stack,
    DeployRequest request,
    boolean isKey,
    ValueSheet sheet,
    MergeReport report,
    Set<ValueKey> ordered) {
  Checkout checkout() {
    return request.checkout().orElse(Checkout.UNKNOWN);
  }

  /** What the checkout has last sent or pulled. */
  Map<String, Map<String, String>> base() {
    return isKey ? Map.of() : checkout().digestsFor(sheet.base());
  }

  /**
   * The same content keeps its author: a pulled value of a key must not become an administrator's.
   */
  void take(
      ValueKey key, Optional<Payload> mine, Optional<StackValue> effective, boolean isOnPurpose) {
    if (mine.isPresent() && mine.equals(effective.map(StackValue::content))) {
      sheet.put(key, effective);
      return;
    }
    if (isOnPurpose) {
      sheet.get(key).ifPresent(sheet::retire);
      effective.ifPresent(sheet::retire);
    }
    sheet.set(key, mine, isKey);
  }
}
