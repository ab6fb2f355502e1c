// Formats numbers and times.

const INFINITY = 1000000;
const pad = (number) => String(number).padStart(2, "0");

export const count = (number, noun) => `${number.toLocaleString("en")} ${noun}${number === 1 ? "" : "s"}`;
export const words = (name) => name.replaceAll(/[_-]/g, " ");
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1);

export function score(value) {
  if (Math.abs(value) < INFINITY) return String(value);
  return value < 0 ? "-INFINITY" : "INFINITY";
}

export function duration(seconds) {
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  if (seconds < 59.95) return `${Number(seconds.toFixed(1))} s`;
  const whole = Math.round(seconds);
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
  if (whole < 86400) return `${Math.floor(whole / 3600)} h ${Math.floor(whole / 60) % 60} min`;
  return `${Math.floor(whole / 86400)} d ${Math.floor(whole / 3600) % 24} h`;
}

/** The time in the browser's zone, with the date unless it is today. */
export function clock(time) {
  const date = new Date(time);
  const text = [date.getHours(), date.getMinutes(), date.getSeconds()].map(pad).join(":");
  if (date.toDateString() === new Date().toDateString()) return text;
  return `${date.getFullYear()}-${pad(date.getMonth() + 1)}-${pad(date.getDate())} ${text}`;
}

/** Whether each word of the query occurs in one of the texts, in any letter case. */
export function matches(query, ...texts) {
  if (!query) return true;
  const all = texts.flat(Infinity).join(" ").toLowerCase();
  return query.toLowerCase().split(/\s+/).every((word) => all.includes(word));
}
