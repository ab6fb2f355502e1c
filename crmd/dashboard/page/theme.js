// Chooses the theme. This is a classic script, so that it runs before the first paint.
{
  const system = matchMedia("(prefers-color-scheme: dark)");
  const apply = () => {
    let saved = null;
    try {
      saved = localStorage.getItem("systole-theme");
    } catch {
      // The browser forbids storage; the system's preference applies.
    }
    document.documentElement.dataset.theme = saved ?? (system.matches ? "dark" : "light");
  };
  system.addEventListener("change", apply);
  apply();
}
