// Holds back updates while a control is pressed. A browser drops the click if the control is moved or replaced before its release.

const CONTROLS = "a, button, label, summary, [data-resource], [data-node]";
const LONGEST_MS = 5000; // A key or a mouse button that is stuck must not freeze the page.
const CLICK_MS = 400; // After a touch, the click can follow the release with a delay.

let held = null;
let timer;

function releaseAfter(delayMs) {
  clearTimeout(timer);
  timer = setTimeout(() => {
    const waiting = held ?? [];
    held = null;
    for (const resume of waiting) resume();
  }, delayMs);
}

function hold(event) {
  if (!event.target.closest?.(CONTROLS)) return;
  held ??= [];
  releaseAfter(LONGEST_MS);
}

/** Resolves when no control is pressed. The callers resume in the order of their calls. */
export const released = () => new Promise((resume) => (held ? held.push(resume) : resume()));

const listen = (name, listener) => addEventListener(name, listener, { capture: true });
listen("pointerdown", (event) => event.button === 0 && hold(event));
listen("keydown", (event) => event.key === " " && !event.repeat && hold(event));
listen("pointerup", () => releaseAfter(CLICK_MS));
listen("keyup", (event) => event.key === " " && releaseAfter(CLICK_MS));
for (const name of ["click", "pointercancel", "contextmenu"]) listen(name, () => releaseAfter(0));
