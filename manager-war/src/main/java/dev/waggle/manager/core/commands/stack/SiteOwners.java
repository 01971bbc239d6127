package dev.waggle.manager.core.commands.stack;

import dev.waggle.manager.core.deciders.site.RecipeProxy;
import dev.waggle.manager.core.deciders.site.SiteClash;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.Rejection;
import dev.waggle.manager.core.state.decision.RejectedException;
import dev.waggle.model.site.Site;
import dev.waggle.model.site.TraefikLabels;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.stack.Note;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Refuses a stack that would take another's site, or whose sites no proxy would serve. */
record SiteOwners(Stack before, DesiredStack wanted) {
  void requireProxy() {
    if (wanted.target().isPresent() || RecipeProxy.of(before.state()).isPresent()) {
      return;
    }
    for (ServiceSpec spec : wanted.services()) {
      for (Site site : Site.of(spec)) {
        if (site.isDeclared()) {
          throw refusal(
              note(
                  site.service(),
                  TraefikLabels.ruleKey(site.router()),
                  "a site needs the HTTPS stack. " + RecipeProxy.SET_UP));
        }
      }
    }
  }

  /** Returns a warning for each pair of services that goes on sharing. */
  List<Note> check(Stack after) {
    List<SiteClash> clashes = clashes(after);
    Map<List<?>, Boolean> brokenBefore = new HashMap<>();
    if (!clashes.isEmpty()) {
      clashes(before)
          .forEach(old -> brokenBefore.merge(old.id(), old.breaks(), Boolean::logicalOr));
    }
    Map<List<String>, Note> warnings = new LinkedHashMap<>();
    for (SiteClash clash : clashes) {
      Note note = note(clash.service().name(), clash.label(), clash.text());
      Boolean wasBroken = brokenBefore.get(clash.id());
      boolean isNew = wasBroken == null || (clash.breaks() && !wasBroken);
      if (isNew && !clash.isAllowed() && !before.owns(clash.owner().spec().labelsOrEmpty())) {
        throw refusal(note);
      }
      if (!clash.isWanted()) {
        warnings.putIfAbsent(
            List.of(clash.service().name(), clash.owner().name()), note.asAdvice());
      }
    }
    return List.copyOf(warnings.values());
  }

  private static List<SiteClash> clashes(Stack stack) {
    return RecipeProxy.of(stack.state())
        .map(proxy -> SiteClash.of(proxy, stack.services()))
        .orElse(List.of());
  }

  private Note note(String service, String label, String text) {
    Note place = wanted.places().get(TraefikLabels.place(service, label));
    return place == null
        ? Note.warning("service " + service + ": " + text)
        : place.withMessage(Note.Level.WARNING, text);
  }

  private static RejectedException refusal(Note note) {
    return new RejectedException(Rejection.badParameter(note.format()));
  }
}
