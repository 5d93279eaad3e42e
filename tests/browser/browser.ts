/** The programs of this folder drive Chromium, or the Firefox that FIREFOX names. tests/long/browser.ts starts them, and says by variables where all is. */
import { type Browser, chromium, firefox } from "playwright-core";

export function given(name: string): string {
  const value = Deno.env.get(name);
  if (value === undefined) throw new Error(`${name} is not set: see tests/long/browser.ts`);
  return value;
}

/** A browser that calls nobody by itself, and can look up no name. */
export function launch(): Promise<Browser> {
  const firefoxPath = Deno.env.get("FIREFOX");
  if (firefoxPath !== undefined) return launchFirefox(firefoxPath);
  const off = ["gpu", "quic", "background-networking", "component-update", "sync"].map((each) => `--disable-${each}`);
  const args = [...off, "--no-first-run", "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*"];
  return chromium.launch({ executablePath: given("CHROMIUM"), args });
}

/** This channel drives an unpatched Firefox over WebDriver BiDi. From 1.65 on, Playwright needs a command that Firefox ESR lacks. */
function launchFirefox(executablePath: string): Promise<Browser> {
  return firefox.launch({ channel: "moz-firefox", executablePath, firefoxUserPrefs: { "network.dns.disabled": true } });
}
