// The body of a function that lists the texts which a person cannot read in full.
// A user's text may end in an ellipsis, if its start is readable and a title has all of it.
const READABLE_PX = 48;
// Among the widest fonts that a system has for its interface.
document.documentElement.style.setProperty("--sans", '"DejaVu Sans", Verdana, sans-serif');
const found = new Set();
const root = document.querySelector("dialog:modal") ?? document.body;

function judge(element, rect, text) {
  for (let box = element; box && box !== root.parentElement; box = box.parentElement) {
    const style = getComputedStyle(box);
    if (["inline", "contents"].includes(style.display)) continue;
    const edge = box.getBoundingClientRect();
    // There the spaces at the end of a line hang over the edge.
    const hangs = style.whiteSpace === "pre-wrap" && box.scrollWidth <= box.clientWidth;
    if (hangs) rect = new DOMRect(edge.x, rect.y, edge.width, rect.height);
    const beside = rect.right > edge.right + 1 || rect.left < edge.left - 1;
    const below = rect.bottom > edge.bottom + 3 && style.overflowY === "hidden";
    const padded = edge.right - parseFloat(style.paddingRight);
    const dots = below
      ? style.webkitLineClamp !== "none"
      : style.textOverflow === "ellipsis" && rect.right > padded + 0.1;
    if (dots) {
      const titled = element.closest("[title]")?.title.includes(text);
      if (!titled) return "is cut, and no title has it";
      return edge.width < READABLE_PX ? "is cut to nothing" : "";
    }
    if (beside || below) return `sticks out of <${box.localName} class="${box.className}">`;
    // What scrolls or floats is not bound by the boxes around it.
    if (style.overflowY === "auto" || ["absolute", "fixed"].includes(style.position)) return "";
  }
  return "";
}

const texts = document.createTreeWalker(root, NodeFilter.SHOW_TEXT);
const range = document.createRange();
for (let node; (node = texts.nextNode());) {
  const element = node.parentElement;
  const text = node.data.trim();
  if (!text || element.closest(".sr-only, [aria-hidden=true], select, textarea, svg")) continue;
  range.setStart(node, node.data.indexOf(text));
  range.setEnd(node, range.startOffset + text.length);
  const rect = range.getBoundingClientRect();
  const fault = rect.width && element.checkVisibility() && judge(element, rect, text);
  if (fault) found.add(`"${text.slice(0, 60)}" ${fault}`);
}
for (const box of root.querySelectorAll("main, .list"))
  if (box.scrollWidth > box.clientWidth + 1)
    found.add(`${box.dataset.list ?? "the page"} scrolls sideways`);
return [...found];
