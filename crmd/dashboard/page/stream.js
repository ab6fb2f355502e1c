// The server's event stream. A browser opens at most six connections to a server, so all tabs share one through a worker.

import { relay } from "./relay.js";

let port = null;
let direct = typeof SharedWorker === "undefined";

function sharedPort() {
  if (port) return port;
  const worker = new SharedWorker("stream_worker.js", { type: "module" });
  worker.onerror = () => {
    direct = true;
    port.onmessage?.({ data: { name: "error", refused: true } });
  };
  addEventListener("pagehide", () => port.postMessage("close"));
  port = worker.port;
  return port;
}

/** Calls handle({name, data}) for each event, and with the name "error" when the stream ends. Returns a function that closes it. */
export function openStream(handle) {
  if (direct) return relay(handle);
  sharedPort().onmessage = (message) => handle(message.data);
  port.postMessage("open");
  return () => {
    port.onmessage = null;
    port.postMessage("close");
  };
}
