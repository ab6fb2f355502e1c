// One connection to the event stream, for a tab or for the worker that tabs share.

const EVENTS = ["ping", "history", "what-if", "unavailable", "status"];

/** As openStream() of stream.js. An error has `refused` if the server answered, but not with a stream. */
export function relay(handle) {
  const source = new EventSource("api/v1/events?what-if=1");
  for (const name of EVENTS) source.addEventListener(name, ({ data }) => handle({ name, data }));
  source.onerror = () => {
    const refused = source.readyState === EventSource.CLOSED;
    source.close();
    handle({ name: "error", refused });
  };
  return () => source.close();
}
