/** Keeps the language and the theme. A browser whose storage is disabled or full gets them in the address instead. */
type Preference = "language" | "theme";

export function readPreference(name: Preference): string | null {
  try {
    return new URLSearchParams(location.search).get(name) ?? localStorage.getItem(name);
  } catch {
    return null;
  }
}

export function writePreference(name: Preference, value: string): void {
  const address = new URL(location.href);
  try {
    localStorage.setItem(name, value);
    address.searchParams.delete(name);
  } catch {
    address.searchParams.set(name, value);
  }
  history.replaceState(history.state, "", address);
}
