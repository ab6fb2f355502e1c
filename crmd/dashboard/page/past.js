// The time slider. It replaces the live status by the one that the history has for a past moment.

import { coalesce, get } from "./api.js";
import { byId } from "./dom.js";

const SPANS = { "10min": 600, "1h": 3600, "24h": 86400, "7d": 604800, all: Infinity };
const [slider, field, span, now] = ["time-slider", "time-field", "time-span", "time-now"].map(byId);
const seconds = (time) => Math.floor(time / 1000);
let recordedSince = null;
let moment = null; // In milliseconds; null for now.
let onChange = () => {};

/** The moment as the API takes it, or null while the page shows the present. */
export const pastTime = () => moment && new Date(moment).toISOString();

const localText = (time) => new Date(time - 60000 * new Date(time).getTimezoneOffset()).toISOString().slice(0, 19);

/** The range follows the clock only while the page is live, so that the handle stays under the pointer. */
function drawRange() {
  const end = seconds(Date.now());
  slider.max = end;
  slider.min = Math.min(Math.max(seconds(recordedSince) + 1, end - SPANS[span.value]), moment ? seconds(moment) : end - 1);
  slider.value = moment ? seconds(moment) : end;
}

function showField(shown) {
  field.hidden = !shown;
  byId("time-pick").hidden = shown;
}

function draw() {
  byId("time").hidden = !recordedSince;
  now.disabled = !moment;
  if (document.activeElement !== field) {
    field.value = localText(moment ?? Date.now());
    showField(Boolean(moment));
  }
  slider.ariaValueText = moment ? localText(moment).replace("T", " ") : "Now";
}

const load = coalesce(async () => {
  const asked = moment;
  if (!asked) return;
  const answer = await get(`status?at=${pastTime()}`).then((status) => ({ status }), (error) => ({ error: error.message }));
  if (moment) onChange({ moment: asked, ...answer });
});

function choose(time) {
  moment = time < Date.now() - 1000 ? time : null;
  draw();
  if (moment) return load();
  drawRange();
  return onChange(null);
}

export const showPresent = () => choose(Infinity);

/** Calls listener({moment, status}), or ({moment, error}), for each choice, and listener(null) for the return to the present. */
export function onTimeChosen(listener) {
  onChange = listener;
}

export async function refreshTimeRange() {
  if (recordedSince) return;
  const since = await get("history?view=events&limit=1").then((answer) => Date.parse(answer.recorded_since) || null, () => null);
  // Another request may have succeeded meanwhile.
  recordedSince ??= since;
  draw();
  drawRange();
}

slider.addEventListener("input", () => choose(slider.value === slider.max ? Infinity : 1000 * slider.value));
for (const name of ["pointerenter", "focus"]) slider.addEventListener(name, () => moment || drawRange());
span.addEventListener("change", drawRange);
now.addEventListener("click", showPresent);
byId("time-pick").addEventListener("click", () => {
  field.value = localText(Date.now());
  showField(true);
  field.focus();
});
field.addEventListener("change", () => {
  const time = new Date(field.value).getTime();
  // The field also reports a year of which only the first digits are typed.
  if (!(time > 0)) return;
  field.setCustomValidity(time > Date.now() ? "This time is in the future, so the page shows the present." : "");
  field.reportValidity();
  choose(time);
  drawRange();
});
field.addEventListener("blur", draw);
