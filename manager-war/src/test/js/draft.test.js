import assert from "node:assert/strict";
import { test } from "node:test";
import { encoded } from "#ui/parts/files.js";
import { Draft, file, lineSpan } from "#ui/stacks/draft.js";

const YAML = "services:\n  web: {image: é}\n";
const ENV = /** @type {const} */ ({ Kind: "file", Name: ".env" });
const KEY = /** @type {const} */ ({ Kind: "file", Name: "key.txt" });
const CONF = /** @type {const} */ ({ Kind: "file", Name: "app.conf" });
const TAG = /** @type {const} */ ({ Kind: "variable", Name: "TAG" });
const MAIL = /** @type {const} */ ({ Kind: "variable", Name: "MAIL" });

const KEYS = [":TAG", ":COMPOSE_FILE", ".env:DB", ".env:MAIL", "web.env:MAIL", "key.txt:"]
  .map((label) => label.split(":"))
  .map(([File = "", Name = ""]) => ({ File, Name }));

const stored = () =>
  new Draft(
    {
      Compose: ["shop.yml"],
      Files: { "base.yml": "", "shop.yml": encoded(YAML) },
      Kept: [ENV, KEY, CONF, TAG, MAIL, { Kind: "variable", Name: "COMPOSE_FILE" }],
      Directory: "/srv/shop",
      Dialect: "docker",
    },
    "",
    { Keys: KEYS, EnvFiles: [], Profiles: ["a", "b"] },
  );

/** @param {Draft} draft */
const orders = (draft) =>
  (draft.request().Set ?? []).map(({ Verb, Name, Value = "" }) => `${Verb} ${Name} ${atob(Value)}`);

/** @param {Draft} draft @param {string[]} names */
function uploaded(draft, ...names) {
  draft.upload(names.map((name) => file(name, encoded(name.endsWith("ml") ? YAML : "x"))));
  return draft.request();
}

test("pasted text is one file, and an untouched .env is not sent", () => {
  const draft = new Draft();
  draft.set(draft.shown, { text: YAML });
  const { Compose, Files, Keep } = draft.request();
  assert.deepEqual([Compose, Files, Keep], [[], { "compose.yaml": encoded(YAML) }, []]);
});

test("an unedited revision gives no value and makes no choice", () => {
  const draft = stored();
  const { Files, Directory, Dialect } = draft.stored;
  assert.deepEqual(draft.request(["shop.yml"]), {
    ...{ Compose: [], Files, Directory, Dialect, Keep: [ENV, KEY, CONF] },
    ...{ Set: undefined, Prune: false, NoPrune: undefined, Message: "" },
  });
  assert.equal(draft.shown.text, YAML);
  assert.equal(draft.find("variable", "COMPOSE_FILE"), undefined);
});

test("the files are named if the manager would take others", () => {
  assert.deepEqual(stored().request().Compose, ["shop.yml"]);
  const draft = new Draft();
  assert.deepEqual(draft.request(["old.yml"]).Compose, ["compose.yaml"]);
  draft.entry("file", "compose.override.yaml");
  assert.deepEqual(draft.request().Compose, ["compose.yaml"]);
  draft.merge("compose.override.yaml", true);
  assert.deepEqual(draft.request().Compose, []);
  draft.merge("<only>", true);
  assert.deepEqual(draft.request().Compose, ["<only>"]);
});

test("changed profiles are an order, also if none is left", () => {
  const sent = ["a b", "a, c", " "].map((Profiles) => {
    const draft = stored();
    Object.assign(draft.options, { Profiles });
    return orders(draft);
  });
  assert.deepEqual(sent, [[], ["set COMPOSE_PROFILES a,c"], ["set COMPOSE_PROFILES "]]);
});

test("a revision without files starts from the export", () => {
  assert.deepEqual(new Draft({ Compose: [], Files: {} }, YAML).request().Files, {
    "compose.yaml": encoded(YAML),
  });
});

test("a kept variable is set by typing, kept again by emptying, and unset by removing", () => {
  const draft = stored();
  const tag = draft.entry("variable", "TAG");
  draft.set(tag, { text: "2" });
  assert.deepEqual(orders(draft), ["set TAG 2"]);
  draft.set(tag, { text: "" });
  assert.deepEqual(orders(draft), []);
  draft.remove(tag);
  draft.answered([], [TAG]);
  assert.deepEqual(orders(draft), ["unset TAG "]);
  draft.set(draft.entry("variable", "TAG"), { text: "" });
  assert.deepEqual(orders(draft), ["set TAG "]);
});

test("a variable of .env leaves the line of another env file alone", () => {
  const draft = stored();
  draft.set(draft.entry("variable", "MAIL"), { text: "off" });
  assert.deepEqual(orders(draft), ["set .env:MAIL off"]);
});

test("a kept .env lists its names, and sends only what is typed", () => {
  const draft = stored();
  const env = draft.entry("file", ".env");
  draft.set(env, { text: "MAIL=queue" });
  assert.deepEqual(draft.lines(env), ["DB", "MAIL"]);
  assert.deepEqual([draft.request().Files[".env"], orders(draft)], [encoded("MAIL=queue"), []]);
});

test("a secret's file is set by typing and unset by removing, but an upload may be an old copy", () => {
  const draft = stored();
  const key = draft.entry("file", "key.txt");
  draft.set(key, { text: "new" });
  assert.deepEqual(orders(draft), ["set ./key.txt new"]);
  uploaded(draft, "key.txt");
  assert.deepEqual(orders(draft), []);
  draft.remove(key);
  draft.remove(draft.entry("file", "app.conf"));
  assert.deepEqual([orders(draft), draft.request().Keep], [["unset ./key.txt "], [ENV]]);
});

test("what is missing is never sent empty, and stays only if it was given", () => {
  const draft = new Draft();
  draft.answered([], [TAG, { Kind: "variable", Name: "TYPO" }]);
  assert.deepEqual(orders(draft), []);
  draft.set(draft.entry("variable", "TAG"), { text: "2" });
  draft.answered([]);
  assert.deepEqual(
    draft.all("variable").map(({ Name, text }) => [Name, text]),
    [["TAG", "2"]],
  );
});

test("files from Windows are shown clean, and any file is sent byte for byte until it is edited", () => {
  for (const [bytes = "", text] of [
    ["\xef\xbb\xbfa\r\n", "a\n"],
    ["\xff\xfea\0\r\0\n\0", "a\n"],
    ["\xfe\xff\0a", "a"],
    ["\x89PNG", undefined],
  ]) {
    const draft = new Draft();
    draft.upload([file("f", btoa(bytes))]);
    assert.deepEqual([draft.shown.text, draft.request().Files.f], [text, btoa(bytes)]);
    draft.set(draft.shown, { text: "b" });
    assert.equal(draft.request().Files.f, btoa("b"));
  }
});

test("an uploaded project takes the place of the empty file, with its override last", () => {
  const names = [".env", "base.yml", "docker-compose.override.yml", "docker-compose.yml"];
  const draft = new Draft();
  const { Files } = uploaded(draft, ...names);
  assert.deepEqual(draft.compose, ["docker-compose.yml", "docker-compose.override.yml"]);
  assert.deepEqual(Object.keys(Files), names);
});

test("an upload of another name replaces no text", () => {
  assert.deepEqual(uploaded(stored(), "other.yml").Compose, ["shop.yml"]);
});

test("an upload fills the path with its name, if there is only one", () => {
  const draft = new Draft();
  draft.answered(
    [],
    ["a/key", "a/conf", "b/conf"].map((Name) => ({ Kind: "file", Name })),
  );
  assert.deepEqual(Object.keys(uploaded(draft, "key", "conf").Files), [
    "compose.yaml",
    "a/key",
    "conf",
  ]);
});

test("a new stack has the file's plain name, unless one is typed", () => {
  const texts = ["name: shop", 'x: 1\nname: "shop" # c\n', "name: a-${B}", "x:\n  name: y"];
  assert.deepEqual(
    texts.map((text) => new Draft({}, text).name()),
    ["shop", "shop", "", ""],
  );
  const draft = new Draft({}, "name: shop");
  draft.options.Name = " blog ";
  assert.equal(draft.name(), "blog");
});

test("a note selects its line, or the last one", () => {
  const spans = [1, 2, 3, 9].map((line) => Object.values(lineSpan("ab\n\ncd", line)).join());
  assert.deepEqual(spans, ["0,2", "3,3", "4,6", "4,6"]);
});

test("a dialect is sent only if one was chosen", () => {
  const draft = new Draft();
  assert.equal(draft.request().Dialect, undefined);
  Object.assign(draft.options, { Dialect: "" });
  assert.equal(draft.request().Dialect, undefined);
});
