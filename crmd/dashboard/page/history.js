// Loads one view of the history into an element, and pages through it.

import { coalesce, get } from "./api.js";
import { el, fill, icon } from "./dom.js";
import { availabilityTable, changeEntry, eventEntry, gapEntry, incidentEntry } from "./entries.js";
import { clock, matches } from "./format.js";

const RETRY_MS = 5000;
const ENTRIES = { incidents: incidentEntry, changes: changeEntry, events: eventEntry };

const searchable = (item) => [item.summary, item.text, item.user, item.resource,
  item.outages?.map?.((each) => each.resource), item.diff?.map((hunk) => [hunk.path, hunk.lines])];

export class HistoryList {
  #request = null;
  #pages = 1;
  #report = null;
  #error = null;
  #query = "";
  #retry;

  /** A `brief` list has one page, and its incidents have no details. */
  constructor(element, { limit, brief = false }) {
    Object.assign(this, { element, limit, brief });
    this.refresh = coalesce(() => this.#load());
  }

  /** Selects {view, resource, since}. With null, the list makes no more requests. */
  select(request) {
    this.#request = request;
    this.#pages = 1;
    this.#report = this.#error = null;
    this.#draw();
    this.refresh();
  }

  search(query) {
    this.#query = query;
    this.#draw();
  }

  /** Loads all pages again, because an incident grows and a peer can supply older events. */
  async #load() {
    const request = this.#request;
    if (!request) return;
    let report = { items: [], gaps: [], cursor: null };
    let error = null;
    try {
      for (let page = 0; page < this.#pages && (page === 0 || report.cursor); page++) {
        const parameters = new URLSearchParams(request);
        if (request.view in ENTRIES) parameters.set("limit", this.limit);
        if (report.cursor) parameters.set("cursor", report.cursor);
        const answer = await get(`history?${parameters}`);
        report = { items: [...answer[request.view], ...report.items], gaps: [...answer.gaps, ...report.gaps],
          cursor: answer.next_cursor, since: answer.recorded_since };
      }
    } catch (failure) {
      error = failure.message;
      report = this.#report;
    }
    if (request !== this.#request) return;
    this.#report = report;
    this.#error = error;
    clearTimeout(this.#retry);
    if (error) this.#retry = setTimeout(this.refresh, RETRY_MS);
    this.#draw();
  }

  #timeline(items) {
    const { gaps, cursor, items: all } = this.#report;
    const render = ENTRIES[this.#request.view];
    const distinct = [...new Map(gaps.map((gap) => [gap.begin, gap])).values()];
    const within = distinct.filter((gap) => !cursor || !all.length || gap.end >= all[0].time);
    const timed = [...items.map((item) => [item.time, render(item, this.brief)]), ...within.map((gap) => [gap.end, gapEntry(gap)])];
    timed.reverse().sort(([a], [b]) => Date.parse(b) - Date.parse(a));
    return timed.length > 0 && el("ol.timeline", timed.map(([, element]) => element));
  }

  #content() {
    const { view } = this.#request;
    const { cursor, since, gaps } = this.#report;
    const items = this.#report.items.filter((item) => matches(this.#query, searchable(item)));
    const none = !items.length && el("p.empty", this.#query ? "No loaded entry matches the search." : "Nothing was recorded in this period.");
    if (view === "availability") {
      return [none || availabilityTable(items), gaps.length > 0 && el("ol.timeline", gaps.map(gapEntry))];
    }
    const older = el("button", { type: "button", "data-key": "older" }, "Load older entries");
    older.addEventListener("click", () => {
      this.#pages++;
      this.refresh();
    });
    const footer = cursor ? older : since && `The history begins at ${clock(since)}.`;
    return [none, this.#timeline(items), !this.brief && footer && el("footer", footer)];
  }

  #draw() {
    if (!this.#request) return fill(this.element);
    return fill(this.element,
      this.#error && el("div.notice.warn", icon("warning"), el("p", el("b", "The history is unavailable. "), this.#error)),
      this.#report ? this.#content() : !this.#error && el("p.empty", "Loading…"));
  }
}
