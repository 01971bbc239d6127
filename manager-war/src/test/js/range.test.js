import "./browser.js";
import assert from "node:assert/strict";
import { test } from "node:test";
import { revisionHref, runHref, unix, wantedBy } from "#ui/logs/range.js";

const NOON = "2026-01-08T12:00:00.000Z";
const WEB = /** @type {const} */ ({ kind: "services", name: "web", id: "s1" });

/** @param {import("#ui/router.js").Query} query @param {import("#ui/logs/range.js").Subject} subject */
function range(query, subject = WEB) {
  const { range, since, until } = wantedBy(query, subject, Date.parse(NOON));
  return [range, since, until];
}

/** @param {string} address */
const queryOf = (address) => Object.fromEntries(new URLSearchParams(address.split("?")[1]));

test("only a present service has the newest lines as its default", () => {
  assert.deepEqual(range({ task: "web.1" }), ["", "", ""]);
  assert.deepEqual(range({ q: "order" }), ["all", "", ""]);
  assert.deepEqual(range({ id: "t1" }), ["all", "", ""]);
  assert.deepEqual(range({}, { kind: "services", name: "gone" }), ["all", "", ""]);
  assert.deepEqual(range({}, { kind: "stacks", name: "shop" }), [
    "1h",
    "2026-01-08T11:00:00.000Z",
    "",
  ]);
});

test("a preset counts back from the range's end", () => {
  const at = "2026-01-03T00:05:00.000Z";
  assert.deepEqual(range({ since: "7d" }), ["7d", "2026-01-01T12:00:00.000Z", ""]);
  assert.deepEqual(range({ at }), ["5m", "2026-01-03T00:00:00.000Z", at]);
  assert.deepEqual(range({ since: "5m", until: at }), ["own", "2026-01-03T00:00:00.000Z", at]);
});

test("a time keeps its nanoseconds, and what is no time is ignored", () => {
  assert.equal(unix(range({ until: "2026-01-08T12:00:00.123456789Z" })[2]), "1767873600.123456789");
  assert.equal(range({ since: "2026-01-08T14:00:00+02:00" })[1], NOON);
  assert.deepEqual(range({ since: "3", until: "2026-13-45" }), ["", "", ""]);
});

test("a run's link allows for the clocks", () => {
  assert.deepEqual(queryOf(runHref("backup", "2026-01-08T11:00:00Z", NOON)), {
    since: "2026-01-08T10:59:58.000Z",
    until: "2026-01-08T12:00:02.000Z",
  });
});

test("a revision lasts until the next, and one that was found began before it was stored", () => {
  const all = [3, 2, 1].map((n) => ({
    Number: n,
    Origin: n > 1 ? "deploy" : "found",
    CreatedAt: `t${n}`,
  }));
  assert.deepEqual(
    all.map((revision) => queryOf(revisionHref("shop", revision, all))),
    [{ since: "t3" }, { since: "t2", until: "t3" }, { since: "all", until: "t2" }],
  );
});
