// The whole console is rendered from its state. Call `redraw` after each change of state.
let draw = () => {};
let asked = false;

/** @param {() => void} drawing */
export function drawWith(drawing) {
  draw = drawing;
  redraw();
}

/** Schedules a render. Several calls before it runs cause only one. */
export function redraw() {
  if (asked) return;
  asked = true;
  queueMicrotask(() => {
    asked = false;
    draw();
  });
}

/** @param {string} selector */
export function redrawAndFocus(selector) {
  redraw();
  queueMicrotask(() => {
    const element = document.querySelector(selector);
    if (element instanceof HTMLElement) element.focus();
  });
}
