// Keyboard shortcuts. Those without Ctrl can be disabled, since speech input triggers them.
import { html } from "../lit.js";
import { connection, pause } from "../live.js";
import { openDialog } from "../parts/dialog.js";
import { PAGES } from "../registry.js";
import { go } from "../router.js";
import { may, session } from "../session.js";

const OFF = "waggle.single-keys-off";

/** The pages that these keys open after "g". @type {Record<string, string>} */
const GO = { o: "", s: "services", n: "nodes", h: "history" };
let afterG = false;

/** @param {string} selector */
const focus = (selector) =>
  /** @type {HTMLElement | null} */ (document.querySelector(selector))?.focus();

export function showKeys() {
  const pages = Object.entries(GO).flatMap(([key, to]) =>
    PAGES.filter(({ path, role }) => path === to && may(role)).map(({ title }) => [
      `Go to ${title}`,
      "g",
      key,
    ]),
  );
  const keys = [
    ["Search, or give an order", "Ctrl", "K"],
    ["Search", "/"],
    ["Filter the list", "f"],
    ["Pause or resume", "p"],
    ...pages,
    ["Show this list", "?"],
  ];
  const toggle = (/** @type {{target: HTMLInputElement}} */ { target }) =>
    target.checked ? localStorage.removeItem(OFF) : localStorage.setItem(OFF, "1");
  openDialog({
    title: "Keyboard shortcuts",
    draw: () =>
      html`<dl class="facts keys">
          ${keys.map(
            ([what, ...pressed]) =>
              html`<dt>${what}</dt>
                <dd>${pressed.map((key) => html`<kbd>${key}</kbd>`)}</dd>`,
          )}
        </dl>
        <p class="muted">
          The search also takes orders: <code>scale web 5</code>, <code>restart web</code>,
          <code>logs web</code>, <code>drain host2</code>, <code>what if host2</code>. Each change
          shows its plan first.
        </p>
        <label class="row"
          ><input type="checkbox" .checked=${!localStorage.getItem(OFF)} @change=${toggle} />Use the
          keys without Ctrl</label
        >`,
  });
}

/** @param {string} key @returns {(() => void) | undefined} */
function singleKey(key) {
  const page = afterG ? GO[key] : undefined;
  afterG = key === "g";
  if (page !== undefined) return () => go([page]);
  return {
    "/": () => focus("#search"),
    f: () => focus("main input[type=search]"),
    p: () => pause(!connection.paused),
    "?": showKeys,
  }[key];
}

addEventListener("keydown", (event) => {
  if (!session() || event.altKey || document.querySelector("dialog[open]")) return;
  const typing = event.target instanceof Element && event.target.matches("input, select, textarea");
  let act;
  if (event.ctrlKey || event.metaKey) act = event.key === "k" ? () => focus("#search") : undefined;
  else if (!typing && !localStorage.getItem(OFF)) act = singleKey(event.key);
  if (!act) return;
  event.preventDefault();
  act();
});
