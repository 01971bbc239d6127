// The whole console is one function of its state. Whoever changes state asks for a new drawing.
let draw = () => {};
let asked = false;

/** @param {() => void} drawing */
export function drawWith(drawing) {
  draw = drawing;
  redraw();
}

/** Draws once, however often it is called before that. */
export function redraw() {
  if (asked) return;
  asked = true;
  queueMicrotask(() => {
    asked = false;
    draw();
  });
}

/** Draws, and then moves the focus to what was drawn. @param {string} selector */
export function redrawAndFocus(selector) {
  redraw();
  queueMicrotask(() => {
    const element = document.querySelector(selector);
    if (element instanceof HTMLElement) element.focus();
  });
}
