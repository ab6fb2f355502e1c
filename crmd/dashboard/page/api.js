// Talks to the server: requests, and the event stream with its watchdog.

import { released } from "./press.js";
import { openStream } from "./stream.js";

const SILENCE_MS = 12000; // The server sends a ping every 5 s.
const REQUEST_MS = 20000;
const RETRY_MS = 2000;

/** Returns a successful Response, or throws an Error with a message for the user and the HTTP `status`. */
async function request(path, options) {
  let response;
  try {
    response = await fetch(`api/v1/${path}`, options);
  } catch {
    throw new Error("The dashboard server does not answer.");
  }
  if (response.ok) return response;
  const body = await response.json().catch(() => null);
  const message = body?.error ?? `The server's answer is not valid (HTTP status ${response.status}).`;
  throw Object.assign(new Error(message), { status: response.status });
}

/** Returns the JSON of an API path. It throws as request() does. */
export async function get(path, headers = {}) {
  try {
    const response = await request(path, { headers, signal: AbortSignal.timeout(REQUEST_MS) });
    return await response.json().catch(() => Promise.reject(new Error("The server's answer is not valid.")));
  } finally {
    await released();
  }
}

/** Sends JSON, and returns the Response. It has no time limit, because an action takes as long as the services need. */
export const post = (path, body, headers = {}) =>
  request(path, { method: "POST", headers: { ...headers, "Content-Type": "application/json" }, body: JSON.stringify(body) });

/** Follows the cluster, and reconnects for ever. Calls on.status(json), on.history(), on.whatIf(), on.connected()
 * and on.stale(reason, lastContact). */
export function follow(on) {
  let close;
  let timer;
  let current = false;
  let refused = false;
  let lastContact = null;

  function stale(reason) {
    current = false;
    on.stale(reason, lastContact);
  }

  function drop(reason) {
    close();
    clearTimeout(timer);
    timer = setTimeout(connect, RETRY_MS);
    released().then(() => stale(refused ? "The server refused the token. Reload the page to enter the new one." : reason));
  }

  function expectMore() {
    clearTimeout(timer);
    timer = setTimeout(() => drop("The dashboard server has stopped answering."), SILENCE_MS);
  }

  function showStatus(data) {
    try {
      on.status(JSON.parse(data));
    } catch (error) {
      stale("The page cannot show what the server sent; reload it.");
      throw error;
    }
    if (!current) on.history(); // Events may have been added in the meantime.
    if (!current) on.whatIf();
    if (!current) on.connected();
    current = true;
  }

  async function handle(event) {
    if (event.name === "error") {
      // EventSource hides the HTTP status, so a request has to find out whether the token was refused.
      if (event.refused) get("status").catch((error) => { refused = error.status === 401 || error.status === 403; });
      drop("The connection to the dashboard server is lost.");
      return;
    }
    refused = false;
    expectMore();
    await released();
    if (event.name === "status") showStatus(event.data);
    else if (event.name === "history") on.history();
    else if (event.name === "what-if") on.whatIf();
    else if (event.name === "unavailable") stale(`The server cannot read the cluster's state: ${JSON.parse(event.data).error}`);
    if (current) lastContact = Date.now();
  }

  function connect() {
    close = openStream(handle);
    expectMore();
  }

  connect();
}

/** Wraps an async task so that one call runs at a time. Calls during a run cause one more run after a pause,
 * which grows with the task's duration so that an open page cannot keep a busy node's server occupied. */
export function coalesce(task) {
  let running = false;
  let wanted = false;
  return async () => {
    wanted = true;
    if (running) return;
    running = true;
    try {
      while (wanted) {
        wanted = false;
        const began = performance.now();
        await task();
        const pauseMs = Math.min(RETRY_MS, 100 + 2 * (performance.now() - began));
        if (wanted) await new Promise((resolve) => setTimeout(resolve, pauseMs));
      }
    } finally {
      running = false;
    }
  };
}
