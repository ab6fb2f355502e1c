// The button that switches between the themes. theme.js applies the choice to the next page.

import { byId, icon, withStorage } from "./dom.js";

function switchTheme() {
  const { dataset } = document.documentElement;
  dataset.theme = dataset.theme === "dark" ? "light" : "dark";
  withStorage(() => localStorage.setItem("systole-theme", dataset.theme));
}

export function offerThemes() {
  byId("theme").append(icon("theme"));
  byId("theme").title = byId("theme").ariaLabel = "Switch between the light and the dark theme";
  byId("theme").addEventListener("click", switchTheme);
}
