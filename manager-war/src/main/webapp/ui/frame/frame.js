// The layout around every page: navigation, search, connection status, time picker and user.
import { html, keyed, nothing } from "../lit.js";
import { connection, pause, shownFrame } from "../live.js";
import { button } from "../parts/controls.js";
import { icon } from "../parts/icons.js";
import { number, titled, visible } from "../parts/text.js";
import { toasts } from "../parts/toast.js";
import { redraw, redrawAndFocus } from "../redraw.js";
import { PAGES } from "../registry.js";
import { href, route } from "../router.js";
import { may, signOut } from "../session.js";
import { bands } from "./bands.js";
import { clock } from "./clock.js";
import { showKeys } from "./keys.js";
import { search } from "./search.js";

let menuOpen = false;

/** @param {boolean} open */
function setMenu(open) {
  menuOpen = open;
  redraw();
}

function navigation() {
  const counts = shownFrame()?.Counts;
  const link = (/** @type {typeof PAGES[0]} */ page) => {
    const total = page.count && counts?.[page.count];
    return html`<a
      href=${href([page.path])}
      aria-current=${page.path === route().page ? "page" : nothing}
    >
      ${icon(page.icon)}${page.title}
      ${total === undefined ? nothing : keyed(total, html`<span class="count">${number(total)}</span>`)}
    </a>`;
  };
  return html`<nav aria-label="Main" @click=${() => setMenu(false)}>
    ${PAGES.filter(({ role }) => may(role)).map(link)}
  </nav>`;
}

/** @returns {[string, string]} */
function state() {
  if (connection.lostAt) return ["bad", "Disconnected"];
  if (route().query.at) return ["past", "Past"];
  if (connection.frame?.Leaderless) return ["bad", "No leader"];
  if (!connection.frame) return ["off", "Connecting"];
  return connection.paused ? ["off", "Paused"] : ["ok", "Live"];
}

/** @param {Event} event */
function skip(event) {
  event.preventDefault();
  redrawAndFocus("main");
}

/** @param {unknown} page @param {import("../session.js").Session} who */
export function frame(page, who) {
  const [tone, word] = state();
  const { paused, lostAt } = connection;
  const quietIcon = { quiet: true, iconOnly: true };
  return html`<div class="app ${route().query.at ? "in-past" : ""} ${lostAt ? "lost" : ""}">
    <header class="side ${menuOpen ? "open" : ""}">
      <a class="skip button" href=${location.hash || "#/"} @click=${skip}>Skip to content</a>
      <a class="brand" href=${href([])}
        ><img src="logo.svg" alt="" width="22" height="22" />Waggle</a
      >
      <button
        type="button"
        class="button quiet menu"
        aria-expanded=${menuOpen}
        @click=${() => setMenu(!menuOpen)}
      >
        ${icon("menu")}Menu
      </button>
      ${navigation()}
      <div id="who">
        <span class="avatar" aria-hidden="true">${visible([...who.Name][0])}</span>
        <p><strong>${titled(who.Name)}</strong> <span class="muted small">${who.Role}</span></p>
        ${button("Sign out", signOut, { ...quietIcon, icon: "log-out" })}
      </div>
    </header>
    <div class="panel">
      <section class="top" aria-label="Search and time">
        ${search()} ${button("Keyboard shortcuts", showKeys, { ...quietIcon, icon: "keyboard" })}
        <span id="connection" class=${tone} title="Served by ${visible(who.Hostname)}"
          >${word}</span
        >
        ${button(paused ? "Resume" : "Pause", () => pause(!paused), { ...quietIcon, icon: paused ? "play" : "pause" })}
        ${clock()}
      </section>
      <section aria-label="Notices">
        ${bands(who)} ${toasts()}
        <p class="sr-only" role="status">${visible(shownFrame()?.Headline)}</p>
      </section>
      <main tabindex="-1">${page}</main>
    </div>
  </div>`;
}
