// Who has logged in. The key of the login stays in this tab, and is no cookie, so no other page can make the browser send it.

import { get, post } from "./api.js";
import { byId, el, fill, withStorage } from "./dom.js";
import { clock } from "./format.js";

const STORAGE = `systole-login ${location.pathname}`;
const dialog = byId("login");
const form = dialog.querySelector("form");
const listeners = [];
let key = withStorage(() => sessionStorage.getItem(STORAGE)) ?? "";
let user = null;
let expiry;

function remember(newKey) {
  key = newKey;
  withStorage(() => sessionStorage.setItem(STORAGE, key));
}

function show(state) {
  if (user !== state.user) byId("logout").hidden = true;
  user = state.user;
  clearTimeout(expiry);
  if (user) expiry = setTimeout(() => show({ user: null }), 1000 * state.expires_in);
  if ("allowed" in state) byId("account").hidden = !state.allowed;
  byId("account").title = user ? `The login ends at ${clock(Date.now() + 1000 * state.expires_in)}.` : "Log in to change the cluster.";
  fill(byId("account"), user ? ["Log out ", el("b", user)] : "Log in");
  for (const listener of listeners) listener();
}

export const isLoggedIn = () => Boolean(user);
export const onLoginChange = (listener) => listeners.push(listener);

/** Asks the server whether it allows actions, and whether the login still holds. */
export const refreshLogin = () => get("actions/login", { "Systole-Login": key }).then(show, () => {});

/** As post() of api.js, for the person who has logged in. */
export async function postAsUser(path, body) {
  try {
    return await post(path, body, { "Systole-Login": key });
  } catch (error) {
    if (error.status === 403) refreshLogin();
    throw error;
  }
}

async function logIn(event) {
  event.preventDefault();
  const { user: name, password, send } = form.elements;
  send.disabled = true;
  fill(byId("login-error"));
  try {
    const state = await (await post("actions/login", { user: name.value.trim(), password: password.value })).json();
    remember(state.key);
    show(state);
    dialog.close();
  } catch (error) {
    fill(byId("login-error"), `Cannot log in: ${error.message}`);
    password.focus();
  } finally {
    password.value = "";
    send.disabled = false;
  }
}

/** The key stays valid until the server has forgotten it, so the page keeps the login until then. */
async function logOut() {
  const failure = await postAsUser("actions/logout", {}).then(() => { remember(""); show({ user: null }); }, (error) => error.message);
  Object.assign(byId("logout"), { hidden: false, className: `notice ${failure ? "bad" : "good"}` });
  fill(byId("logout"), failure ? `Cannot log out, so your login is still valid: ${failure}` : "You have logged out.");
}

form.addEventListener("submit", logIn);
form.elements.cancel.addEventListener("click", () => dialog.close());
dialog.addEventListener("close", () => {
  form.elements.password.value = "";
  fill(byId("login-error"));
});
byId("account").addEventListener("click", () => (user ? logOut() : dialog.showModal()));
