// Passes one event stream on to all tabs. A tab sends "open" and "close".

import { relay } from "./relay.js";

const ports = new Set();
let close = () => {};

addEventListener("connect", ({ ports: [port] }) => {
  port.onmessage = ({ data }) => {
    if (data === "open") ports.add(port);
    else ports.delete(port);
    if (data !== "open" && ports.size > 0) return;
    close();
    // A new stream begins with the status, which the new tab needs. It also replaces a stream that has fallen silent.
    if (ports.size > 0) close = relay((event) => ports.forEach((each) => each.postMessage(event)));
  };
});
