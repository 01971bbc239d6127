import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";

const SOURCE = readFileSync(new URL("../ui/retry.js", import.meta.url), "utf8");

test("a module that does not arrive reloads the page, and an exception does not", () => {
  class HTMLScriptElement {}
  const reloads = (/** @type {object} */ target) => {
    let reloaded = false;
    runInNewContext(SOURCE, {
      HTMLScriptElement,
      HTMLLinkElement: class {},
      document: { body: {} },
      location: { reload: () => (reloaded = true) },
      setTimeout: (/** @type {Function} */ run) => run(),
      addEventListener: (/** @type {string} */ _, /** @type {Function} */ on) => on({ target }),
    });
    return reloaded;
  };
  assert.equal(reloads(new HTMLScriptElement()), true);
  assert.equal(reloads({}), false);
});
