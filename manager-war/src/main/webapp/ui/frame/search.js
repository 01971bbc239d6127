// The search field for pages, objects and commands. The manager ranks the objects.
import { asRefusal, readView } from "../api.js";
import { html, live, nothing } from "../lit.js";
import { icon } from "../parts/icons.js";
import { nodeHref } from "../parts/names.js";
import { text, titled } from "../parts/text.js";
import { toast } from "../parts/toast.js";
import { redraw } from "../redraw.js";
import { PAGES } from "../registry.js";
import { go, route } from "../router.js";
import { may } from "../session.js";
import { whyOff } from "../swarm.js";
import { parseOrder } from "./orders.js";

const MAX_RESULTS = 8;

/** @typedef {{icon: import("../parts/icons.js").IconName, label: string, hint: string, run: () => unknown}} Option */

let typed = "";
let chosen = 0;
/** @type {Option[] | undefined} */
let options;
let nothingFound = "";
/** Resolves when `options` holds the results for `typed`. */
let finding = Promise.resolve();

/** @template {string} N @param {N} name @param {string} q */
const matches = (name, q) => readView(name, { q, at: route().query.at });

/** @param {string} path */
const iconOf = (path) => PAGES.find((page) => page.path === path)?.icon ?? "search";

/** @param {string} input @returns {Promise<Option[]>} */
async function find(input) {
  const { order, name, amount } = parseOrder(input);
  if (order) {
    const path = /** @type {const} */ (`${order.kind}s`);
    const off = may(order.role)
      ? (order.needsLeader ?? whyOff())
      : `This needs the role ${order.role}.`;
    // The view also matches images and addresses, but a command must match only names.
    const rank = (/** @type {{Name: string}} */ { Name }) =>
      Name.toLowerCase().indexOf(name.toLowerCase()) * 1000 + Name.length;
    const named = (await matches(path, name)).Rows.filter((row) =>
      row.Name.toLowerCase().includes(name.toLowerCase()),
    );
    return named
      .sort((a, b) => rank(a) - rank(b))
      .map((row) => ({
        icon: iconOf(path),
        label: `${order.label} ${row.Name}${amount ? ` to ${amount}` : ""}`,
        hint: off ? "not possible now" : order.kind,
        run: () => (off ? toast(off, "off") : order.run(row, amount)),
      }));
  }
  const pages = PAGES.filter(
    ({ title, role }) => may(role) && title.toLowerCase().startsWith(name.toLowerCase()),
  );
  const objects = (await matches("search", name)).Rows;
  return [
    ...objects.map(({ ID, Kind, Name, Text }) => ({
      icon: iconOf(`${Kind}s`),
      label: Name,
      hint: Text || Kind,
      run: () =>
        Kind === "node"
          ? location.assign(nodeHref({ ID, Name }))
          : ["service", "stack"].includes(Kind)
            ? go([`${Kind}s`, Name])
            : go([`${Kind}s`], { q: Name }),
    })),
    ...pages.map((page) => ({
      icon: page.icon,
      label: page.title,
      hint: "page",
      run: () => go([page.path]),
    })),
  ];
}

/** @param {string} input */
function type(input) {
  typed = input;
  chosen = 0;
  const show = (/** @type {Option[] | undefined} */ found, instead = "Nothing found.") => {
    if (typed !== input) return;
    options = found?.slice(0, MAX_RESULTS);
    nothingFound = instead;
    redraw();
  };
  if (input.trim()) finding = find(input).then(show, (error) => show([], asRefusal(error).message));
  else show(undefined);
}

/** @param {Option} [option] */
function take(option) {
  if (!option) return;
  type("");
  option.run();
}

/** @param {KeyboardEvent} event */
async function pressed(event) {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key];
  if (step && options?.length) {
    event.preventDefault();
    chosen = (chosen + step + options.length) % options.length;
    redraw();
  } else if (event.key === "Escape") {
    type("");
  } else if (event.key === "Enter") {
    // A quick typist presses Enter before the answer is here.
    event.preventDefault();
    await finding;
    take(options?.[chosen]);
  }
}

export function search() {
  const open = !!options?.length;
  const option = (/** @type {Option} */ found, /** @type {number} */ index) =>
    html`<li
      id="option-${index}"
      role="option"
      aria-selected=${index === chosen}
      @click=${() => take(found)}
    >
      ${icon(found.icon)}<span class="clip">${titled(found.label)}</span
      ><span class="small muted clip">${titled(found.hint)}</span>
    </li>`;
  return html`<div class="search" role="search">
    <div class="filter">
      ${icon("search")}
      <input
        id="search"
        role="combobox"
        aria-label="Search"
        placeholder="Search, or type “scale web 5”"
        autocomplete="off"
        autocapitalize="off"
        spellcheck="false"
        aria-autocomplete="list"
        aria-expanded=${open}
        aria-controls=${open ? "options" : nothing}
        aria-activedescendant=${open ? `option-${chosen}` : nothing}
        .value=${live(typed)}
        @input=${(/** @type {{target: HTMLInputElement}} */ { target }) => type(target.value)}
        @keydown=${pressed}
      />
      <kbd aria-hidden="true">/</kbd>
    </div>
    ${
      options
        ? html`<div
            class="results"
            @mousedown=${(/** @type {Event} */ event) => event.preventDefault()}
          >
            ${
              open
                ? html`<ul id="options" role="listbox" aria-label="Results">
                    ${options.map(option)}
                  </ul>`
                : html`<p class="muted" role="status">${text(nothingFound)}</p>`
            }
          </div>`
        : nothing
    }
  </div>`;
}
