import assert from "node:assert/strict";
import { test } from "node:test";
import { encoded } from "#ui/parts/files.js";
import { Draft, file, lineSpan } from "#ui/stacks/draft.js";

const YAML = "services:\n  web: {image: é}\n";
const ENV = /** @type {const} */ ({ Kind: "file", Name: ".env" });
const TAG = /** @type {const} */ ({ Kind: "variable", Name: "TAG" });

const stored = () =>
  new Draft({
    Compose: ["shop.yml"],
    Files: { "base.yml": "", "shop.yml": encoded(YAML) },
    Kept: [ENV, TAG],
    Profiles: ["a", "b"],
    Directory: "/srv/shop",
    Dialect: "docker",
  });

/** @param {Draft} draft @param {string[]} names */
function uploaded(draft, ...names) {
  draft.upload(names.map((name) => file(name, encoded(name.endsWith("ml") ? YAML : "x"))));
  return draft.request();
}

test("pasted text is one file, and an untouched .env is not sent", () => {
  const draft = new Draft();
  draft.set(draft.shown, { text: YAML });
  const { Compose, Files, Keep } = draft.request();
  assert.deepEqual(
    [Compose, Files, Keep],
    [["compose.yaml"], { "compose.yaml": encoded(YAML) }, []],
  );
});

test("an unedited revision is sent as it was deployed", () => {
  const draft = stored();
  const { Compose, Files, Keep, Profiles, Directory, Dialect } = draft.request();
  assert.deepEqual({ Compose, Files, Kept: Keep, Profiles, Directory, Dialect }, draft.stored);
  assert.equal(draft.shown.text, YAML);
});

test("a revision without files starts from the export", () => {
  assert.deepEqual(new Draft({ Compose: [], Files: {} }, YAML).request().Files, {
    "compose.yaml": encoded(YAML),
  });
});

test("a kept value is replaced by typing, kept again by emptying, and dropped by removing", () => {
  const draft = stored();
  const tag = draft.entry("variable", "TAG");
  const sent = () => [draft.request().Variables, draft.request().Keep];
  draft.set(tag, { text: "2" });
  assert.deepEqual(sent(), [{ TAG: "2" }, [ENV]]);
  draft.set(tag, { text: "" });
  assert.deepEqual(sent(), [{}, [ENV, TAG]]);
  draft.remove(tag);
  assert.deepEqual(sent(), [{}, [ENV]]);
});

test("a new .env replaces the kept variables that it sets", () => {
  const draft = stored();
  draft.set(draft.entry("file", ".env"), { text: "# TAG=2\nTAGS=2" });
  assert.deepEqual(draft.request().Keep, [TAG]);
  draft.set(draft.entry("file", ".env"), { text: "A=1\nexport TAG=2" });
  assert.deepEqual(draft.request().Keep, []);
});

test("what is missing is never sent empty, and stays only if it was given", () => {
  const draft = new Draft();
  draft.answered([], [TAG, { Kind: "variable", Name: "TYPO" }]);
  assert.deepEqual(draft.request().Variables, {});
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
  const { Compose, Files } = uploaded(new Draft(), ...names);
  assert.deepEqual(Compose, ["docker-compose.yml", "docker-compose.override.yml"]);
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
