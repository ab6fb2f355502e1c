// The longest silence of Corosync that the cluster survived, beside the silence after which it loses a node.

import { coalesce, get } from "./api.js";
import { byId, el, fill } from "./dom.js";
import { clock, duration } from "./format.js";

function meter(share) {
  const [used, left] = [el(share < 0.5 ? "span.warn" : "span.bad"), el("span.idle")];
  used.style.flexGrow = Math.min(share, 1);
  left.style.flexGrow = Math.max(1 - share, 0);
  return el("div.meter", used, left);
}

export const refreshSilence = coalesce(async () => {
  // The card of the recent incidents says why the history is unavailable.
  const silence = await get("silence").catch(() => null);
  byId("silence").hidden = !silence;
  if (!silence) return;
  const { longest_ms: longest, limit_ms: limit } = silence;
  fill(byId("silence"), el("span.muted", "Longest silence survived in 30 days"),
    el("div.value", longest === null ? "None recorded" : duration(longest / 1000)),
    longest !== null && meter(longest / limit),
    el("span.detail", longest !== null && `On ${silence.node} at ${clock(silence.time)}. `,
      `A node is considered lost after ${duration(limit / 1000)}.`));
});
