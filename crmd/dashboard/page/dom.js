// Builds elements. Strings always become text nodes, so nothing from the cluster is parsed as HTML.

export const byId = (id) => document.getElementById(id);

/** A browser may forbid storage. A setting then lasts until the page is loaded again. */
export function withStorage(use) {
  try {
    return use();
  } catch {
    return null;
  }
}

/** Shows the characters that change the direction of text as escapes, so that a value cannot reorder what follows it. */
export const printable = (text) =>
  text.replaceAll(/\p{Bidi_Control}/gu, (each) => `\\u${each.codePointAt(0).toString(16).padStart(4, "0")}`);

const present = (children) => children.flat(Infinity).filter((child) => child || child === 0);

/** Creates an element from "tag.class.class", optional attributes, and children. It skips empty children. */
export function el(selector, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = document.createElement(tag);
  if (classes.length) element.className = classes.join(" ");
  if (children[0]?.constructor === Object) {
    for (const [name, value] of Object.entries(children.shift())) {
      if (value !== null && value !== undefined) element.setAttribute(name, name === "title" ? printable(String(value)) : value);
    }
  }
  for (const child of present(children)) element.append(typeof child === "string" ? printable(child) : child);
  return element;
}

const CIRCLE = "M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5";
const ICONS = {
  check: "M3 8.5l3.2 3.2L13 4.8",
  cross: "M4 4l8 8M12 4l-8 8",
  warning: "M8 2L1.5 13.5h13zM8 6.5v3M8 11.5v.01",
  star: "M8 1.8l1.9 4 4.3.6-3.1 3 .8 4.4L8 11.7l-3.9 2.1.8-4.4-3.1-3 4.3-.6z",
  ring: "M8 3.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9",
  stop: "M4 4h8v8H4z",
  pause: "M5.5 3.5v9M10.5 3.5v9",
  clock: `${CIRCLE}M8 4.8V8l2.2 1.4`,
  question: "M5.3 5.5a2.7 2.7 0 1 1 4 2.4C8.5 8.4 8 8.8 8 10M8 13v.01",
  arrow: "M2.5 8h11M9.5 4l4 4-4 4",
  chevron: "M6 4l4 4-4 4",
  edit: "M2.5 13.5l.7-3L11 2.7 13.3 5l-7.8 7.8z",
  theme: `${CIRCLE}M8 2v12M8 5h5M8 8h6M8 11h5`,
  pulse: "M1 8.5h3.3L6.3 3l3 10 1.9-4.5H15",
};

/** A decorative icon; the caller supplies the text. */
export function icon(name) {
  const namespace = "http://www.w3.org/2000/svg";
  const svg = document.createElementNS(namespace, "svg");
  svg.setAttribute("viewBox", "0 0 16 16");
  svg.setAttribute("aria-hidden", "true");
  if (name === "star") svg.classList.add(name);
  svg.appendChild(document.createElementNS(namespace, "path")).setAttribute("d", ICONS[name]);
  return svg;
}

/** Shows a state by colour, shape and word. */
export const badge = (look) => el(`span.badge.${look.tone}`, icon(look.icon), el("span", look.text));

/** A button that opens the details of a "resource" or a "node". */
export const opener = (kind, name, ...content) =>
  el("button.link", { type: "button", [`data-${kind}`]: name, "data-key": `${kind}/${name}` }, content.length ? content : name);

export function table(headings, rows) {
  return el("div.scroll", el("table.plain",
    el("thead", el("tr", headings.map((text) => el("th", { scope: "col" }, text)))),
    el("tbody", rows.map((cells) => el("tr", cells.map((cell) => el("td", cell)))))));
}

const bodies = new WeakMap();

function expand(details) {
  if (details.children.length === 1) details.append(bodies.get(details)());
}

/** A <details> element whose body is built when it is opened. `key` identifies it across updates. */
export function disclosure(key, summary, body) {
  const details = el("details", { "data-key": key }, el("summary", { "data-key": `summary/${key}` }, summary));
  bodies.set(details, body);
  details.addEventListener("toggle", () => expand(details));
  return details;
}

function copyAttributes(from, to) {
  for (const name of to.getAttributeNames()) if (!from.hasAttribute(name)) to.removeAttribute(name);
  for (const { name, value } of from.attributes) {
    if (to.getAttribute(name) === value) continue;
    // The content security policy forbids setting the style attribute, but allows the style object.
    if (name === "style") to.style.cssText = value;
    else to.setAttribute(name, value);
  }
}

/** Makes the children of `target` equal to those of `source`, and reuses the nodes that it can. */
function morph(target, source) {
  const old = [...target.childNodes];
  const fresh = [...source.childNodes];
  fresh.forEach((node, index) => {
    const kept = old[index];
    if (!kept) target.append(node);
    else if (kept.nodeName !== node.nodeName || kept.dataset?.key !== node.dataset?.key) kept.replaceWith(node);
    else if (node.nodeType === Node.TEXT_NODE) {
      if (kept.data !== node.data) kept.data = node.data;
    } else if (!kept.isEqualNode(node) || bodies.has(node) || node.querySelector("details")) {
      // Equal disclosures can differ in the body that they have not built yet.
      if (bodies.has(node)) bodies.set(kept, bodies.get(node));
      copyAttributes(node, kept);
      morph(kept, node);
    }
  });
  for (const node of old.slice(fresh.length)) node.remove();
}

/** Sets the children. The focus, selected text, scroll positions and open disclosures survive an update. */
export function fill(parent, ...children) {
  const next = el("div", children);
  const open = new Set([...parent.querySelectorAll("details[open]")].map((each) => each.dataset.key));
  // The collection is live, so the loop also reaches the disclosures that it creates.
  for (const details of next.getElementsByTagName("details")) {
    details.open = open.has(details.dataset.key);
    if (details.open) expand(details);
  }
  const focused = parent.contains(document.activeElement) && document.activeElement.dataset.key;
  morph(parent, next);
  if (focused && document.activeElement.dataset.key !== focused) {
    parent.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
  }
}
